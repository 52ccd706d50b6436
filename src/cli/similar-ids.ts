import { nameIn } from "./erase/reads.ts";
import { notify } from "./notices.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

/** Names the contexts that an application knows by an id that was not found. Their ids have a prefix, and are percent-encoded. */
export async function suggestIds(session: Session, given: string): Promise<void> {
  const names = new Set([given, given.slice(given.indexOf("/") + 1), given.split("/").at(-1)]);
  const signal = AbortSignal.any([session.signal, AbortSignal.timeout(3000)]);
  let left = 5;
  for await (const { contextId } of session.client.list({ signal }))
    if (contextId !== given && names.has(nameIn(contextId)) && (left -= 1) >= 0)
      await notify(session, "similar", `did you mean ${escapeText(contextId)}?`, { contextId });
}
