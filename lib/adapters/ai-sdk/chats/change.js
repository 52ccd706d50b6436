import { stopRun } from "./end-run.js";
import { ChatRefusal } from "./refusal.js";
const attemptsMax = 32;
export async function change(log, entriesFor) {
    await log.read();
    for (let attempt = 0; attempt < attemptsMax; attempt += 1) {
        const entries = entriesFor(log.history);
        if (entries.length === 0)
            return "stored";
        const { run } = log.history;
        if (run === undefined) {
            const result = await log.claim(entries);
            if (result !== "overtaken")
                return result;
        }
        else
            await stopRun(log, run);
        if (log.isOutdated)
            await log.read();
    }
    throw new ChatRefusal(409, "Other requests keep changing the chat. Try again.");
}
