// An application's OpenTelemetry, registered globally as `NodeTracerProvider` does. Its spans wait until a test sends them.
import { AsyncLocalStorage } from "node:async_hooks";
import { LegacyOpenTelemetry, OpenTelemetry } from "@ai-sdk/otel";
import { type Context, context, type ContextManager, ROOT_CONTEXT, trace } from "@opentelemetry/api";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { type ReadableSpan, TracerProvider } from "@opentelemetry/sdk-trace";
import type { Telemetry } from "ai";
import { until } from "../../../support/until.ts";

export const service = "shop";

/** The integrations of the SDK. `legacy` writes the spans of AI SDK 6 and older. */
export const integrationsOf = {
  current: () => [new OpenTelemetry({ runtimeContext: true })],
  legacy: () => [new LegacyOpenTelemetry()],
  both: () => [new OpenTelemetry({ runtimeContext: true }), new LegacyOpenTelemetry()],
} satisfies Record<string, () => unknown[]> as Record<"current" | "legacy" | "both", () => Telemetry[]>;

export interface Tracing extends Disposable {
  /** Returns the spans that have ended since the last call. */
  takeEnded(): ReadableSpan[];
  /** Does the same after all spans have ended. */
  take(): Promise<ReadableSpan[]>;
}

export function startTracing(): Tracing {
  const ended: ReadableSpan[] = [];
  let openCount = 0;
  const collector = {
    onStart: () => void (openCount += 1),
    onEnd: (span: ReadableSpan) => void ((openCount -= 1), ended.push(span)),
    forceFlush: () => Promise.resolve(),
    shutdown: () => Promise.resolve(),
  };
  const resource = resourceFromAttributes({ "service.name": service });
  trace.setGlobalTracerProvider(new TracerProvider({ resource, spanProcessors: [collector] }));
  context.setGlobalContextManager(contextManager());
  return {
    takeEnded: () => ended.splice(0),
    async take() {
      await until("all spans have ended", () => openCount === 0);
      return ended.splice(0);
    },
    [Symbol.dispose]() {
      trace.disable();
      context.disable();
    },
  };
}

/** Exports the spans in one request. */
export async function sendSpans(
  url: string,
  spans: ReadableSpan[],
  headers: Record<string, string> = {},
): Promise<void> {
  if (spans.length === 0) return;
  const exporter = new OTLPTraceExporter({ url: `${url}/v1/traces`, headers });
  const { error } = await new Promise<{ error?: Error }>((done) => exporter.export(spans, done));
  await exporter.shutdown();
  if (error !== undefined) throw error;
}

function contextManager(): ContextManager {
  const storage = new AsyncLocalStorage<Context>();
  const manager: ContextManager = {
    active: () => storage.getStore() ?? ROOT_CONTEXT,
    with: (active, run, self, ...given) => storage.run(active, () => run.apply(self, given)),
    bind: (_active, target) => target,
    enable: () => manager,
    disable: () => manager,
  };
  return manager;
}
