const registryKey = Symbol.for("opentelemetry.js.api.1");
export function inNamingSpan(chatId, userId, generate) {
    const { trace, context } = globalThis[registryKey] ?? {};
    if (trace === undefined || context === undefined)
        return generate();
    const attributes = { "gen_ai.conversation.id": chatId, "user.id": userId };
    return trace.getTracer("converge-ledger").startActiveSpan("respond", { attributes }, (span) => {
        span.end();
        return generate();
    });
}
