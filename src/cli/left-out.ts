import { clientErasurePort } from "../answers/erasure/client-port.ts";
import { copiesOf } from "../answers/erasure/copies.ts";
import type { Part } from "../answers/erasure/parts.ts";
import { identify, membersOfKnown } from "../readers/members.ts";
import { notify } from "./notices.ts";
import type { Session } from "./session.ts";
import { countText, escapeText, wordText } from "./text.ts";

/** Says which other contexts of its conversation a command for one context leaves out, and which command covers them. */
export async function tellLeftOut(
  session: Session,
  contextId: string,
  command: "erase" | "prove",
): Promise<void> {
  const read = async (): Promise<Part[]> => {
    const port = await clientErasurePort(session.client, session.signal);
    const identity = await port.read((outlines) => identify(outlines, contextId));
    if (identity === undefined) return [];
    const members = await port.read((outlines) =>
      membersOfKnown(outlines, identity, { marksWithheld: true }),
    );
    return command === "prove"
      ? members
      : [...members, ...(await copiesOf(port, identity.id, identity.source, members))];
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
