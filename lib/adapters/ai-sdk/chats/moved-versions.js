import { defined } from "../../../core/defined.js";
import { keys } from "./layout.js";
const errorLengthMax = 1000;
const countedRoles = new Set(["user", "task", "retrieval"]);
export async function movedVersions(log, transcript) {
    const { versions } = log.history;
    const startsMs = new Map();
    for await (const { sequence, time } of log.ledger.get(log.contextId, { key: keys.start }))
        startsMs.set(String(sequence), time.getTime());
    const traced = transcript.twins.length > 0 ? tracedByVersion(log, transcript) : undefined;
    return versions.map((version) => {
        const { sequence, timeMs, metadata, value } = version;
        // A chat may move a second time.
        const earlier = value.moved ?? { timeMs, startMs: startsMs.get(metadata["start"]) };
        return {
            ...version,
            value: { ...value, moved: { ...earlier, ...(traced && { traced: traced.get(sequence) }) } },
        };
    });
}
function tracedByVersion({ contextId, history }, { messages }) {
    const lists = new Map(history.versions.map(({ sequence }) => [sequence, []]));
    // The figures that an earlier move has brought have no id.
    const listOf = ({ context, sequence, messageId }) => context === contextId && messageId !== undefined ? lists.get(sequence) : undefined;
    let list = messages.map(listOf).find((found) => found !== undefined);
    for (const message of messages) {
        const own = listOf(message);
        list = own ?? list;
        const figures = figuresOf(message, own !== undefined);
        if (own !== undefined || isCounted(message, figures))
            list?.push(figures);
    }
    return lists;
}
function isCounted({ role, fromHistory }, { isCall, error, tools }) {
    if (fromHistory !== "")
        return false;
    return countedRoles.has(role) || (isCall ?? error ?? tools) !== undefined;
}
function figuresOf(message, isStored) {
    const { role, labels, spend, durationMs, parts } = message;
    const tools = parts.filter(({ kind }) => kind === "call").map((part) => toolOf(part, isStored));
    const error = parts.find(({ kind, failed }) => kind === "notice" && failed)?.text;
    return defined({
        role,
        ...(!isStored && {
            id: crypto.randomUUID(),
            timeMs: message.time?.getTime(),
            agent: message.agent || undefined,
            isSideCall: message.sideCall || undefined,
        }),
        labels: labels.length > 0 ? labels : undefined,
        isCall: spend !== undefined || message.inputTokens + message.outputTokens > 0 || undefined,
        model: message.model || undefined,
        usage: usageOf(message),
        tier: message.tier || undefined,
        billing: message.billing,
        cost: spend?.estimatedCalls === 0 ? spend.total : undefined,
        durationMs,
        finish: message.finish || undefined,
        error: isStored && error !== undefined ? "" : error?.slice(0, errorLengthMax),
        tools: tools.length > 0 ? tools : undefined,
    });
}
function usageOf(message) {
    const counts = Object.entries({
        input_tokens: message.inputTokens,
        output_tokens: message.outputTokens,
        cache_read_tokens: message.cachedTokens,
        cache_write_tokens: message.cacheWriteTokens,
        reasoning_tokens: message.reasoningTokens,
    }).filter(([, count]) => count > 0);
    return counts.length > 0 ? Object.fromEntries(counts) : undefined;
}
function toolOf({ name, result, failed, rejected }, isStored) {
    const status = result === undefined ? "pending" : failed ? "error" : rejected ? "rejected" : "ok";
    const error = failed && !isStored ? result?.text.slice(0, errorLengthMax) : undefined;
    return { name, status, durationMs: result?.durationMs, error };
}
