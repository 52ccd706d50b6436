import { Code, ConnectError } from "@connectrpc/connect";
import { defined } from "../core/defined.js";
import { quote } from "../core/errors.js";
import { streamEvents } from "./event-stream.js";
import { exportReportOf, IncompleteExportError } from "./export-report.js";
import { joinBytes } from "./split-value.js";
import { checkedNamespaces, requireApplications, withApplications, } from "./applications.js";
const safePath = /^(?:[a-z\d][a-z\d-]{0,99}\/)?[a-z\d][a-z\d-]{0,99}\.[a-z\d]{1,8}$/i;
const windowsDevice = /(?:^|\/)(?:con|prn|aux|nul|com\d|lpt\d)[./]/i;
export function exportCalls(service, policy) {
    async function copy(request, write, ended) {
        const events = streamEvents({
            name: "export",
            remedy: "allow more time",
            open: (signal) => service.exportUser(request, { signal }),
            policy,
            restarts: false,
        }, ended);
        const written = new Set();
        const pieces = [];
        let report;
        for await (const { case: kind, value } of events) {
            if (kind === "outcome")
                report = exportReportOf(value);
            if (kind !== "piece")
                continue;
            pieces.push(value.data);
            if (value.last)
                await write(checkedPath(value.path, written), joinBytes(pieces.splice(0)));
        }
        if (report === undefined || pieces.length > 0)
            throw new ConnectError("the answer ended within a file; repeat the export", Code.Unavailable);
        if (report.complete)
            return report;
        throw new IncompleteExportError(report);
    }
    return {
        async exportUser(user, write, options) {
            if (typeof user !== "string" || typeof write !== "function")
                throw new TypeError("exportUser needs the user's id as text, and a function that writes a file");
            if (options?.allApplications !== false)
                requireApplications("exportUser", options);
            const namespaces = checkedNamespaces(options.namespaces);
            const request = { user, ...defined({ prefix: options.prefix, namespaces }) };
            return await withApplications(options, (field) => copy({ ...request, ...field }, write, options.signal));
        },
    };
}
function checkedPath(path, written) {
    if (!safePath.test(path) || windowsDevice.test(path) || written.has(path.toLowerCase()))
        throw new Error(`the server has sent the file name ${quote(path)}, which is unsafe or repeated`);
    written.add(path.toLowerCase());
    return path;
}
