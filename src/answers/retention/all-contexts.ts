import type { Pass } from "../../record/access/pass.ts";
import type { ListCheck } from "../../record/erasure/complete-lists.ts";

/** Throws unless all nodes answer and lists are whole. A member or a half that no list has might be in use. */
export async function requireAllContexts(
  { pass, areListsTrusted }: { readonly pass: Pass; readonly areListsTrusted: ListCheck },
  prefix: string,
  signal: AbortSignal,
): Promise<void> {
  const { unanswered = [] } = await pass.ledger.list({
    prefix,
    startAfter: "",
    limit: 1,
    asksAllNodes: true,
  });
  if (unanswered.length > 0)
    throw new Error(`these nodes do not answer, and may have newer messages: ${unanswered.join(", ")}`);
  if (!(await areListsTrusted(signal)))
    throw new Error("the storage is damaged, so parts of conversations may not be listed");
}
