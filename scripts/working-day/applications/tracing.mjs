// OpenTelemetry's SDK and its exporter, set up as in docs/guide/opentelemetry.md.

import { context, trace } from "@opentelemetry/api";
import { AsyncLocalStorageContextManager } from "@opentelemetry/context-async-hooks";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { inTurn, ledgerUrls, name, retryMs } from "./serve.mjs";

/** Returns a function that resolves when all ended spans are sent. */
export function startTracing() {
  const nextExporter = inTurn(ledgerUrls.map((url) => new OTLPTraceExporter({ url: `${url}/v1/traces` })));
  const sending = new Set();
  const exporter = {
    export(spans, done) {
      const sent = send(nextExporter, spans).finally(() => sending.delete(sent));
      sending.add(sent);
      done({ code: 0 });
    },
    shutdown: () => Promise.resolve(),
  };
  const provider = new TracerProvider({
    resource: resourceFromAttributes({ "service.name": name }),
    spanLimits: { attributeCountLimit: 10_000 },
    spanProcessors: [new BatchSpanProcessor({ exporter })],
  });
  context.setGlobalContextManager(new AsyncLocalStorageContextManager().enable());
  trace.setGlobalTracerProvider(provider);
  return async () => {
    await provider.forceFlush();
    await Promise.all(sending);
  };
}

/** The exporter gives up after ten seconds. This repeats its request during an outage, as a Collector's queue does. */
async function send(nextExporter, spans) {
  const deadlineMs = Date.now() + retryMs;
  for (;;) {
    const { code, error } = await new Promise((resolve) => nextExporter().export(spans, resolve));
    if (code === 0) return;
    const isRefused = typeof error?.code === "number";
    if (isRefused || Date.now() > deadlineMs) return console.error(`${spans.length} spans are lost:`, error);
    await Bun.sleep(500);
  }
}
