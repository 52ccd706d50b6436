import { clientPort } from "../readers/client-port.ts";
import { feedbackContextOf } from "../readers/feedback/contexts.ts";
import { identify, membersOfKnown } from "../readers/members.ts";
import { outlinePort } from "../readers/read-context.ts";
import { notify } from "./notices.ts";
import type { Session } from "./session.ts";
import { countText, escapeText, wordText } from "./text.ts";

interface Named {
  readonly contextId: string;
  readonly role: string;
}

/** Says which other contexts of its conversation a command for one context leaves out, and which command covers them. */
export async function tellLeftOut(
  session: Session,
  contextId: string,
  command: "erase" | "prove",
): Promise<void> {
  const read = async (): Promise<Named[]> => {
    const outlines = outlinePort(clientPort(session.client, { signal: session.signal }));
    const identity = await identify(outlines, contextId);
    if (identity === undefined) return [];
    const members = await membersOfKnown(outlines, identity, { marksWithheld: true });
    return command === "prove" ? members : [...members, ...(await plannedParts(session, identity.id))];
  };
  // Who may erase need not be allowed to read, and what is damaged can be erased.
  const members = (await read().catch(() => session.signal.throwIfAborted())) ?? [];
  const others = new Map(members.map((member) => [member.contextId, member.role]));
  others.delete(contextId);
  // The erasure of a context takes its feedback.
  if (command === "erase") others.delete(feedbackContextOf(contextId));
  const id = members[0]?.contextId;
  if (id === undefined || others.size === 0) return;
  const counts = Array.from(
    Map.groupBy(others.values(), (role) => role),
    ([role, { length }]) => countText(length, `${role} context`, `${role} contexts`),
  );
  const covering = `converge-ledger ${command} --conversation ${wordText(id)}${command === "prove" ? " -o FILE.html" : ""}`;
  const message = `this leaves out ${counts.join(" and ")} of the conversation ${escapeText(id)}; for all of it: ${covering}`;
  await notify(session, "left-out", message, { conversation: id });
}

/** Returns what the erasure of the conversation would take, as far as the server tells that to this caller. */
async function plannedParts({ client, signal }: Session, conversationId: string): Promise<Named[]> {
  const parts: Named[] = [];
  try {
    const request = { conversationId, dryRun: true, keepDeniedHalves: true };
    for await (const event of client.erasureEvents(request, { signal }))
      if (event.case === "conversation") parts.push(...event.value.parts.filter(({ erased }) => !erased));
  } catch {
    signal.throwIfAborted();
  }
  return parts;
}
