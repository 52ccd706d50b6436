// Two services work on one question. Their spans and logs are read back as one context, found by the conversation.
//
//   npm install git+file:///path/to/converge-ledger @opentelemetry/{api,resources,sdk-trace,sdk-logs,exporter-trace-otlp-proto,exporter-logs-otlp-proto}
//   npx --no-install converge-ledger serve    in one terminal
//   node opentelemetry.mjs                    in another
import { ROOT_CONTEXT, trace } from "@opentelemetry/api";
import { OTLPLogExporter } from "@opentelemetry/exporter-logs-otlp-proto";
import { OTLPTraceExporter } from "@opentelemetry/exporter-trace-otlp-proto";
import { resourceFromAttributes } from "@opentelemetry/resources";
import { BatchLogRecordProcessor, LoggerProvider } from "@opentelemetry/sdk-logs";
import { BatchSpanProcessor, TracerProvider } from "@opentelemetry/sdk-trace";
import { createLedgerClient } from "converge-ledger";

const url = process.env.LEDGER_URL ?? "http://127.0.0.1:8080";
const token = process.env.CONVERGE_LEDGER_TOKEN; // if the server asks for one
const to = (path) => ({ url: url + path, headers: token ? { authorization: `Bearer ${token}` } : {} });

function service(name) {
  const resource = resourceFromAttributes({ "service.name": name });
  const spanProcessors = [new BatchSpanProcessor({ exporter: new OTLPTraceExporter(to("/v1/traces")) })];
  const processors = [new BatchLogRecordProcessor({ exporter: new OTLPLogExporter(to("/v1/logs")) })];
  const traces = new TracerProvider({ resource, spanProcessors });
  const logs = new LoggerProvider({ resource, processors });
  const stop = () => logs.shutdown().then(() => traces.shutdown());
  return { tracer: traces.getTracer("example"), logger: logs.getLogger("example"), stop };
}

const planner = service("planner");
const weather = service("weather");
const question = planner.tracer.startSpan("invoke_agent", {
  attributes: { "gen_ai.conversation.id": "chat-7" },
});
const tool = weather.tracer.startSpan("execute_tool", {}, trace.setSpan(ROOT_CONTEXT, question));
weather.logger.emit({ body: "rain at noon", context: trace.setSpan(ROOT_CONTEXT, tool) });
tool.end();
await weather.stop();
question.end();
await planner.stop();

const ledger = createLedgerClient({ url, token });
const [newest] = await ledger.last("otel/planner/chat-7", { key: "trace", limit: 1 });
/** @type {{ context: string }} */
const { context } = newest.json();
for await (const entry of ledger.get(context)) {
  /** @type {{ resource: { attributes: Record<string, string> }, name?: string, body?: string }} */
  const { resource, name, body } = entry.json();
  console.log(`${resource.attributes["service.name"]} ${entry.key}: ${name ?? body}`);
}
