import { parseReference } from "../core/causes.ts";
import { latestSequence } from "./notices.ts";
import type { Session } from "./session.ts";

/** Reads an argument as CTX@SEQ, unless a context has exactly that id. */
export async function entryUnlessContext(
  session: Session,
  given: string,
): Promise<ReturnType<typeof parseReference>> {
  const entry = parseReference(given);
  if (entry === undefined) return undefined;
  return (await latestSequence(session, given).catch(() => 0n)) === 0n ? entry : undefined;
}
