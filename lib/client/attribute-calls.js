import { readable } from "./conversations.js";
export function attributeCalls(service, call) {
    return {
        async list({ signal } = {}) {
            return readable((await call(signal, (how) => service.listAttributes({}, how))).services);
        },
        async set(name, given, { prefix = "", dryRun = false, signal } = {}) {
            const names = Object.entries(given).flatMap(([fact, attribute]) => attribute === undefined ? [] : [{ fact, attribute }]);
            return readable(await call(signal, (how) => service.setAttributes({ service: name, prefix, names, dryRun }, how)));
        },
        async remove(name, { prefix = "", facts = [], dryRun = false, signal } = {}) {
            const request = { service: name, prefix, facts: [...facts], dryRun };
            return readable(await call(signal, (how) => service.removeAttributes(request, how)));
        },
        async regroup(name, { prefix = "", dryRun = false, onProgress, signal } = {}) {
            const all = { traces: 0, unnamed: 0, pointers: 0, gaps: [] };
            let pageToken = "";
            do {
                const request = { service: name, prefix, dryRun, pageToken };
                const page = await call(signal, (how) => service.regroupTraces(request, how));
                for (const count of ["traces", "unnamed", "pointers"])
                    all[count] += page[count];
                all.gaps.push(...page.gaps);
                pageToken = page.nextPageToken;
                await onProgress?.(all.traces);
            } while (pageToken !== "");
            return all;
        },
        async ofContext(contextId, { signal } = {}) {
            return (await call(signal, (how) => service.listAttributes({ contextId }, how))).services;
        },
        seal: (services, contextIds, { signal } = {}) => call(signal, (how) => service.sealAttributes({ services: [...services], contextIds: [...contextIds] }, how)),
    };
}
