/**
 * Names the chat and its user in the application's OpenTelemetry traces. A trace without these names is a conversation of its own:
 * its calls are shown twice, and deleting the chat leaves it.
 *
 * @module
 */

/** The part of the global registry of `@opentelemetry/api` 1.x that is needed. An application may not have that package. */
interface Registry {
  readonly context?: unknown;
  readonly trace?: {
    getTracer(name: string): {
      startActiveSpan<T>(name: string, options: object, run: (span: { end(): void }) => T): T;
    };
  };
}

const registryKey = Symbol.for("opentelemetry.js.api.1");

/**
 * Makes the spans that `generate` starts the children of one with the names. That span ends at once, so it is exported before its
 * children, and also if the process dies during the answer.
 */
export function inNamingSpan<T>(chatId: string, userId: string, generate: () => T): T {
  const { trace, context } = (globalThis as { [registryKey]?: Registry })[registryKey] ?? {};
  if (trace === undefined || context === undefined) return generate();
  const attributes = { "gen_ai.conversation.id": chatId, "user.id": userId };
  return trace.getTracer("converge-ledger").startActiveSpan("respond", { attributes }, (span) => {
    span.end();
    return generate();
  });
}
