import { defined } from "../core/defined.js";
import { reconnecting } from "./lively-stream.js";
import { randomId } from "./random-id.js";
export function groupCalls(service, call, policy) {
    return {
        members: (contextId, { signal } = {}) => call(signal, (how) => service.members({ contextId }, how)),
        join(contextId, { signal, name = "", metadata = {}, heartbeatMs = 15_000, memberId = randomId() } = {}) {
            const request = { contextId, memberId, name, metadata: { ...metadata }, heartbeatMs };
            const open = (both) => service.join(request, { signal: both });
            return reconnecting({ open, read: itemsOf, heartbeatMs, signal }, policy);
        },
        broadcast: (contextId, payload, { signal, fromMemberId = "" } = {}) => service.broadcast({ contextId, payload, fromMemberId }, defined({ signal })),
    };
}
function itemsOf({ event }) {
    if (event.case === "joined")
        return [{ kind: "joined", memberId: event.value.memberId, members: event.value.members }];
    if (event.case === "message")
        return [{ kind: "message", message: event.value }];
    const member = event.case === "change" ? event.value.member : undefined;
    return event.case === "change" && member !== undefined
        ? [{ kind: "change", change: event.value.kind, member }]
        : [];
}
