import { orAborted } from "../system/tasks/or-aborted.js";
export async function pause(delayMs, signal) {
    signal?.throwIfAborted();
    let timer;
    // A timer that is set for longer fires at once.
    const over = new Promise((resolve) => (timer = setTimeout(resolve, Math.min(delayMs, 2 ** 31 - 1))));
    await (signal === undefined ? over : orAborted(over, signal).finally(() => clearTimeout(timer)));
}
