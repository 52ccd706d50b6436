import { usageFilters } from "../core/filters/tables.js";
import { filterFields, readable, } from "./conversations.js";
export function usageCalls(service, call) {
    return {
        async usage(options = {}) {
            const { signal } = options;
            const filters = filterFields(usageFilters, options);
            let pageToken = "";
            do {
                const request = { ...filters, pageToken };
                const response = await call(signal, (how) => service.getUsageReport(request, how));
                const report = readable(response.report);
                if (report?.totals !== undefined)
                    return { ...report, totals: report.totals };
                pageToken = response.nextPageToken;
                await options.onProgress?.();
            } while (pageToken !== "");
            throw new Error("the answer has no usage report");
        },
    };
}
