import type { Line } from "../../line.ts";
import { ledgerFileBytes } from "../../measure/ledger-file-bytes.ts";
import { releaseOf } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { type AgentLoad, agentLoad } from "../agents/load.ts";
import { type AgentMessage, agentMessages, proseWriter } from "../agents/messages.ts";
import { appendTemplates, batchTemplates } from "../agents/templates.ts";
import { ThreeNodes } from "./three-nodes.ts";

const mb = 2 ** 20;
const spansPerTrace = 6;

type Fill = Pick<AgentLoad, "templates" | "contexts" | "callsEach">;

/** The file of a replaced node against those of the other two, for small traces and for long histories. */
export async function replacedDiskLines(bench: Bench): Promise<readonly Line[]> {
  const traces = Math.min(300, bench.agentContexts);
  const messages = 5 * traces;
  const prose = proseWriter();
  const batches = Array.from({ length: traces }, () => trace(prose));
  const short: Fill = { templates: await batchTemplates(bench, batches), contexts: traces };
  const long: Fill = {
    templates: await appendTemplates(bench, agentMessages(2 * messages)),
    contexts: 2,
    callsEach: messages,
  };
  // Nothing is timed, and most of the time is spent waiting.
  const lines = await Promise.all([
    linesOf(bench, `${traces} traces of ${spansPerTrace} spans`, short),
    linesOf(bench, `2 histories of ${messages.toLocaleString("en-US")} messages`, long),
  ]);
  return lines.flat();
}

/** Each call of a model repeats the instructions and the chat so far. */
function trace(prose: (length: number) => string): AgentMessage[] {
  const messages = [prose(5000)];
  return Array.from({ length: spansPerTrace }, () => {
    messages.push(prose(400), prose(300));
    return { key: "span", payload: Buffer.from(JSON.stringify({ messages })) };
  });
}

async function linesOf(bench: Bench, data: string, fill: Fill): Promise<Line[]> {
  await using nodes = await ThreeNodes.start(bench);
  const concurrency = { connections: 2, streams: 8 };
  const { entries } = await agentLoad(bench, {
    ...fill,
    concurrency,
    port: nodes.port,
    seconds: "each-context",
  });
  await nodes.stored(entries);
  const replace = async (executable?: string): Promise<Line> => {
    await nodes.replaceLast(executable);
    await nodes.quiet();
    const [first = 0, second = 0, value = 0] = nodes.cluster.nodes.map(
      ({ settings }) => ledgerFileBytes(settings.data) / mb,
    );
    const against = { name: "the other nodes", value: (first + second) / 2, unit: "MB" } as const;
    const line: Line = { what: `disk of a replaced node with ${data}`, ours: { value, unit: "MB" }, against };
    if (executable !== undefined) return { ...line, what: `${line.what}, ${await releaseOf(executable)}` };
    return {
      ...line,
      bar: { score: { value: value / against.value, unit: "x" }, better: "less", atLeast: 1.2, aim: 1 },
    };
  };
  const ours = await replace();
  return bench.olderServer === undefined ? [ours] : [ours, await replace(bench.olderServer)];
}
