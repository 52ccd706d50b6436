import { readable } from "./conversations.js";
import { explainUnimplemented } from "./failure.js";
export function usageCalls(service, call) {
    return {
        async usage(options = {}) {
            for (const name of ["user", "agent", "during"])
                if (options[name] === "")
                    throw new RangeError(`${name} is empty: give a value, or leave it out`);
            const { prefix = "", user = "", agent = "", during = "", timeZone = "", signal } = options;
            let pageToken = "";
            do {
                const request = { prefix, user, agent, during, timeZone, pageToken };
                const response = await call(signal, (how) => service.getUsageReport(request, how)).catch(explain);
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
const explain = explainUnimplemented("the server cannot report usage: it is of version 0.4.0 or older, or no ledger; update it, or check the address");
