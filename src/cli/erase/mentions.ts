/**
 * The contexts that a user's erasure leaves although their text has the user's id: other people's chats, those of coding agents, and
 * the user's own under another spelling.
 *
 * @module
 */

import { reservedPrefix } from "../../core/own-contexts.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { countText, escapeText } from "../text.ts";

const namedMax = 20;
/** A number or a very short id occurs in texts by chance. */
const distinctiveId = /^(?=.*\p{L}).{3,}$/u;

/** `planned` has the contexts that the plan names already. */
export async function tellMentions(
  session: Session,
  user: string,
  prefix: string,
  planned: ReadonlySet<string>,
): Promise<void> {
  if (!distinctiveId.test(user)) return;
  const contexts = (await contextsMentioning(session, user, prefix)).filter(
    (contextId) => !planned.has(contextId) && !contextId.startsWith(reservedPrefix),
  );
  if (contexts.length === 0) return;
  const named = contexts.slice(0, namedMax);
  const lines = [
    `${countText(contexts.length, "context stays that mentions", "contexts stay that mention")} ${user}:`,
    ...named.map((contextId) => `  ${contextId}`),
    ...(contexts.length > namedMax ? [`  and ${contexts.length - namedMax} more`] : []),
    "this list compares words: it may have similar ids, and lack escaped or encoded mentions; read each before you erase it",
    '"converge-ledger search WORDS" shows the entries; "converge-ledger erase CTX@SEQ" erases one, and "converge-ledger erase --conversation CTX" a chat',
  ];
  await notify(session, "mentions", lines.map((line) => escapeText(line)).join("\n"), { contexts: named });
}

async function contextsMentioning(session: Session, user: string, prefix: string): Promise<string[]> {
  const { client, signal } = session;
  const text = `"${user.replaceAll('"', " ")}"`;
  try {
    const { groups } = await client.count({ prefix, text, groupBy: "context", signal });
    return groups.flatMap(({ group }) => group["context"] ?? []);
  } catch (error) {
    signal.throwIfAborted();
    const why = escapeText(session.readFailure(error).message);
    await notify(session, "limited", `mentions of the user were not searched for: ${why}`);
    return [];
  }
}
