import { copiesOf, type CopyPort } from "../answers/erasure/copies/framework-copies.ts";
import { nameIn } from "../answers/erasure/model/names.ts";
import type { Part } from "../answers/erasure/model/parts.ts";
import { translateDenial, translatingDenial } from "../readers/client-denial.ts";
import { clientPort } from "../readers/client-port.ts";
import { identify, membersOfKnown } from "../readers/members.ts";
import { outlinePort } from "../readers/read-context.ts";
import { covers, parseScopes } from "../record/access/scopes.ts";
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
    const outlines = outlinePort(clientPort(session.client, { signal: session.signal }));
    const identity = await identify(outlines, contextId);
    if (identity === undefined) return [];
    const members = await membersOfKnown(outlines, identity, { marksWithheld: true });
    return command === "prove"
      ? members
      : [...members, ...(await copiesOf(await copyPort(session), identity.id, identity.source, members))];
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

/** What it cannot read is not mentioned. */
async function copyPort({ client, signal }: Session): Promise<CopyPort> {
  const scopes = parseScopes((await client.access.whoAmI({ signal })).scopes);
  const scan: CopyPort["scan"] = (selection) =>
    translatingDenial(client.scan({ ...selection, keepParts: true, signal, onGap() {} }));
  return {
    gaps: new Set(),
    may: (scope) => covers(scopes, scope),
    scan,
    // A client cannot ask for any of many attributes.
    logsNaming: (chatId, context) =>
      scan({ context, key: "log", where: { "json.resource.attributes.session.id": nameIn(chatId) } }),
    sequencesOf: (contextId, key, before) =>
      Array.fromAsync(client.get(contextId, { key, before, signal }), ({ sequence }) => sequence).catch(
        translateDenial,
      ),
  };
}
