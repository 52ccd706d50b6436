import type { ChatLog } from "./chat-log.ts";
import { stopRun } from "./end-run.ts";
import type { ChatHistory } from "./history.ts";
import type { ChatValue } from "./layout.ts";
import { ChatRefusal } from "./refusal.ts";

const attemptsMax = 32;

/**
 * Reads a chat, and stores the entries that `entriesFor` returns for its history. A running answer is stopped first, unless there
 * are none. `entriesFor` is called again whenever the history has changed meanwhile.
 */
export async function change(
  log: ChatLog,
  entriesFor: (history: ChatHistory) => readonly ChatValue[],
): Promise<"stored" | "deleted"> {
  await log.read();
  for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
    const entries = entriesFor(log.history);
    if (entries.length === 0) return "stored";
    const { run } = log.history;
    if (run === undefined) {
      const result = await log.claim(entries);
      if (result !== "overtaken") return result;
    } else await stopRun(log, run);
    if (log.isOutdated) await log.read();
  }
  throw new ChatRefusal(409, "Other requests keep changing the chat. Try again.");
}
