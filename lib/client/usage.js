import { usageFilters } from "../core/filters/tables.js";
import { filterFields, readable, refuseIgnored, } from "./conversations.js";
import { explainUnimplemented } from "./failure.js";
export function usageCalls(service, call) {
    return {
        async usage(options = {}) {
            const { signal } = options;
            const filters = filterFields(usageFilters, options);
            let pageToken = "";
            do {
                const request = { ...filters, pageToken };
                const response = await call(signal, (how) => service.getUsageReport(request, how)).catch(explain);
                const report = readable(response.report);
                if (report?.totals !== undefined) {
                    // The first revision of the filters came with the outcomes.
                    refuseIgnored(usageFilters, filters, report.totals.outcomes === undefined ? 0 : 1);
                    return { ...report, totals: report.totals };
                }
                pageToken = response.nextPageToken;
                await options.onProgress?.();
            } while (pageToken !== "");
            throw new Error("the answer has no usage report");
        },
    };
}
const explain = explainUnimplemented("the server cannot report usage: it is of version 0.4.0 or older, or no ledger; update it, or check the address");
