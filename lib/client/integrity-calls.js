import { defined } from "../core/defined.js";
export function integrityCalls(service, call) {
    return {
        checkpoint: (log, { signal } = {}) => call(signal, (how) => service.getCheckpoint(log, how)),
        treeHead: (log, head = {}, { signal } = {}) => call(signal, (how) => service.getTreeHead({ ...log, ...head }, how)),
        proveInclusion: (contextId, proof, { signal } = {}) => call(signal, (how) => service.proveInclusion({ ...proof, contextId }, how)),
        proveConsistency: (log, sizes, { signal } = {}) => call(signal, (how) => service.proveConsistency({ ...log, ...sizes }, how)),
        proveContext: (contextId, { signal } = {}) => call(signal, (how) => service.proveContext({ contextId }, how)),
        proveCosigned: (contextId, proof, { signal } = {}) => call(signal, (how) => service.proveCosigned({ ...proof, contextId }, how)),
        verifyContext: (log, { signal } = {}) => service.verifyContext(log, defined({ signal })),
        verifierKeys: (log, { signal } = {}) => call(signal, (how) => service.getVerifierKeys(log, how)),
    };
}
