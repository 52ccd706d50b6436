import { clientPort } from "../conversations/client-port.ts";
import { identify, membersOfKnown } from "../conversations/members.ts";
import { notify } from "./notices.ts";
import type { Session } from "./session.ts";
import { countText, escapeText, wordText } from "./text.ts";

/** Says which other contexts of its conversation a command for one context leaves out, and which command covers them. */
export async function tellLeftOut(
  session: Session,
  contextId: string,
  command: "erase" | "prove",
): Promise<void> {
  const port = clientPort(session.client, { signal: session.signal });
  const read = async () => {
    const identity = await identify(port, contextId);
    return identity && (await membersOfKnown(port, identity, { marksWithheld: true }));
  };
  // Who may erase need not be allowed to read, and what is damaged can be erased.
  const members = (await read().catch(() => session.signal.throwIfAborted())) ?? [];
  const others = members.filter((member) => member.contextId !== contextId);
  const id = members[0]?.contextId;
  if (id === undefined || others.length === 0) return;
  const counts = Array.from(
    Map.groupBy(others, ({ role }) => role),
    ([role, { length }]) => countText(length, `${role} context`, `${role} contexts`),
  );
  const covering = `converge-ledger ${command} --conversation ${wordText(id)}${command === "prove" ? " -o FILE.html" : ""}`;
  const message = `this leaves out ${counts.join(" and ")} of the conversation ${escapeText(id)}; for all of it: ${covering}`;
  await notify(session, "left-out", message, { conversation: id });
}
