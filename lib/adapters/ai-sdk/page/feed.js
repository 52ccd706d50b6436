import { changed } from "../json-change.js";
import { backOff, ChatRequestError, pathOf } from "./api.js";
import { serverEventsOf } from "./server-events.js";
export class Feed {
    state;
    #api;
    #path;
    constructor(api, id) {
        this.#api = api;
        this.#path = pathOf(id, "live");
    }
    async run(listener, signal) {
        for (let failures = 0; !signal.aborted; await backOff(++failures, signal)) {
            try {
                const query = this.state?.cursor ? `?cursor=${this.state.cursor}` : "";
                const response = await this.#api.call("GET", this.#path + query, { signal });
                for await (const data of serverEventsOf(response, signal)) {
                    if (signal.aborted)
                        return;
                    const { keep, change } = JSON.parse(data);
                    const before = keep === undefined ? this.state : { messages: this.state?.messages.slice(0, keep) ?? [] };
                    this.state = changed(before, change);
                    failures = 0;
                    listener.onState(this.state, keep !== undefined);
                }
                // A serverless platform ends each response after a while, which is no outage.
                if (failures > 0 && !signal.aborted)
                    listener.onLost();
            }
            catch (error) {
                if (signal.aborted)
                    return;
                if (!mayPass(error))
                    return listener.onRefused(error);
                listener.onLost();
            }
        }
    }
}
function mayPass(error) {
    if (!(error instanceof ChatRequestError))
        return false;
    const { statusCode = 503 } = error;
    return statusCode >= 500 || statusCode === 408 || statusCode === 429;
}
