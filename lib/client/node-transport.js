import { CallSender } from "./call-sender.js";
import { defaultFetchCheck } from "./default-fetch.js";
import { nodePost } from "./node-http.js";
import { moduleLoader } from "./node-modules.js";
import { withShortPath } from "./short-path.js";
export function nodeTransport(general, { token, fetch, interceptors = [] }, rotation) {
    const load = moduleLoader();
    if (load === undefined || fetch !== undefined || interceptors.length > 0)
        return undefined;
    if (!rotation.addresses.every(isPlainUrl))
        return undefined;
    // Unlike setImmediate, this is not stopped by the fake timers of a program's tests.
    const schedule = (task) => void load("node:timers/promises").scheduler.yield().then(task);
    const sender = new CallSender(nodePost(load), rotation);
    return withShortPath(general, { sender, token, isUsable: defaultFetchCheck(load), schedule });
}
function isPlainUrl(address) {
    if (!URL.canParse(address))
        return false;
    const { username, password } = new URL(address);
    return username === "" && password === "";
}
