import { LedgerError } from "../core/errors.js";
export class IncompleteExportError extends LedgerError {
    report;
    constructor(report) {
        const remedy = "see the gaps in the report";
        super("UNAVAILABLE", incompleteCopyText(report.gaps), { reason: "EXPORT_INCOMPLETE", remedy });
        this.report = report;
    }
}
export function exportReportOf(outcome) {
    const { complete, conversations, groupChats, items, records, gaps, applications, notices } = outcome;
    const doubtful = outcome.doubtful.map(({ contextId, why }) => ({ context: contextId, why }));
    return { complete, conversations, groupChats, items, records, gaps, doubtful, applications, notices };
}
export function incompleteCopyText([first, ...others]) {
    return `the copy is incomplete: ${first}${others.length > 0 ? ` (and ${others.length} more)` : ""}`;
}
