import { defined } from "../core/defined.js";
import { LedgerError } from "../core/errors.js";
import { ErasureReportBuilder, incompleteText, } from "./erasure-report.js";
import { streamErasure } from "./erasure-stream.js";
import { checkedNamespaces, requireApplications, withApplications, } from "./applications.js";
export class IncompleteErasureError extends LedgerError {
    report;
    constructor(report) {
        const remedy = "see gaps and pending in the report";
        super("UNAVAILABLE", incompleteText(report), { reason: "ERASURE_UNFINISHED", remedy });
        this.report = report;
    }
}
export function conversationErasureCalls(service, policy) {
    function eventsOf(request, signal, restarts) {
        // A server of 0.7.0 leaves the user's items unless it is told to take them.
        const isDefault = request.related === undefined && request.conversationId === undefined && request.onlyTraces !== true;
        const sent = isDefault ? { ...request, related: true } : request;
        return streamErasure({ open: (cut) => service.eraseConversations(sent, { signal: cut }), policy, restarts }, signal);
    }
    async function erase(request, signal) {
        const builder = new ErasureReportBuilder(request.dryRun === true);
        for await (const event of eventsOf(request, signal, true))
            builder.add(event);
        const report = builder.build();
        if (report.complete || report.dryRun)
            return report;
        throw new IncompleteErasureError(report);
    }
    return {
        async eraseConversation(conversationId, options = {}) {
            const { related, dryRun, reason, wholeTraces, onlyTraces, signal } = options;
            return await erase({
                conversationId,
                ...defined({ user: options.user }),
                ...defined({ related, dryRun, reason, wholeTraces, onlyTraces }),
            }, signal);
        },
        async eraseUser(user, options) {
            requireApplications("eraseUser", options);
            const { prefix, related, dryRun, reason, wholeTraces, onlyTraces, signal } = options;
            const namespaces = checkedNamespaces(options.namespaces);
            const given = defined({ prefix, related, namespaces, dryRun, reason, wholeTraces, onlyTraces });
            return await withApplications(options, (field) => erase({ user, ...given, ...field }, signal));
        },
        erasureEvents(request, options = {}) {
            return eventsOf(request, options.signal, false);
        },
    };
}
