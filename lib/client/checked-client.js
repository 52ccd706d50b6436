import { silentNodesGap } from "../core/parsed-sentences.js";
import { refused } from "../core/reasons.js";
import { checkedCalls } from "./checked-calls.js";
import { callTable, newEntry } from "./option-rules.js";
export function checkedClient(client) {
    const calls = {
        ...client,
        list: (options) => client.list({ ...options, onUnanswered: options?.onUnanswered ?? refuseUnanswered }),
        // The table has checked an array as a whole.
        putBatch: (contextId, values, options) => client.putBatch(contextId, Array.isArray(values) ? values : checkedValues(values), options),
    };
    return checkedCalls(calls, callTable);
}
function refuseUnanswered(nodes) {
    throw refused("SCAN_INCOMPLETE", silentNodesGap(nodes, "contexts may be missing"), {
        remedy: "retry later, or pass onUnanswered to accept that",
    });
}
function* checkedValues(values) {
    for (const value of values) {
        newEntry(value, "an entry", "putBatch");
        yield value;
    }
}
