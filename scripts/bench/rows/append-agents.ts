import { create, toBinary } from "@bufbuild/protobuf";
import { AppendRequestSchema } from "../../../src/gen/converge/context/v1/context_pb.ts";
import type { Line } from "../line.ts";
import { alternate } from "../measure/alternate.ts";
import { type Etcd, etcdPut, putBody, startEtcd } from "../peers/etcd.ts";
import { type Ledger, startLedger } from "../peers/ledger.ts";
import { type AgentMessage, agentMessages } from "../run/agent-messages.ts";
import { type Bench, type Row, scratchDirectory } from "../run/bench.ts";
import { fillContexts, filledContextId } from "../run/fill-contexts.ts";
import { type TemplateLoad, templateLoad } from "../run/load.ts";
import { envelope } from "../run/protocol.ts";
import { paths } from "../run/requests.ts";

const contexts = 100_000;
const firstContext = filledContextId(0);
/** As the JavaScript client draws its idempotency keys: 8 fixed hex digits, and 24 random ones. */
const uniqueDigits = 24;
const idempotencyKey = "c17e5a17".padEnd(8 + uniqueDigits, "0");

/** Appends as agents make them: to any of many contexts, with idempotency keys and JSON of 0.3 to 8 KB. */
export const appendAgents: Row = {
  name: "append-agents",
  needs: ["gcc", "etcd"],
  run: async (bench): Promise<readonly Line[]> => {
    await using data = await scratchDirectory(bench, "agents");
    await fillContexts({ directory: data.path, contexts, entriesEach: 1 });
    await using ledger = await startLedger(bench, data.path);
    await using etcd = await startEtcd(bench);
    await updateLogOfLogs(ledger);
    const messages = agentMessages(512);
    const toMany = (): Promise<number> => appendRate(bench, ledger, messages, contexts);
    const ofOne = await alternate(bench.rounds, toMany, () => appendRate(bench, ledger, messages, 1));
    const ofEtcd = await alternate(bench.rounds, toMany, () => putRate(bench, etcd, messages));
    const what = `agents' Append, gRPC, 8x16 in flight, to any of ${contexts.toLocaleString("en")} contexts`;
    return [
      {
        what,
        ours: { value: ofOne.ours, unit: "/s" },
        against: { name: "to one", value: ofOne.theirs, unit: "/s" },
        bar: { score: { value: ofOne.ratio, unit: "x" }, better: "more", atLeast: 0.6, aim: 0.8 },
      },
      {
        what,
        ours: { value: ofEtcd.ours, unit: "/s" },
        against: { name: "etcd Put to as many keys", value: ofEtcd.theirs, unit: "/s" },
        bar: { score: { value: ofEtcd.ratio, unit: "x" }, better: "more", atLeast: 0.9, aim: 1.5 },
      },
    ];
  },
};

async function appendRate(
  bench: Bench,
  ledger: Ledger,
  messages: readonly AgentMessage[],
  count: number,
): Promise<number> {
  const templates = messages.map(({ key, payload }) => {
    const request = create(AppendRequestSchema, { contextId: firstContext, key, payload, idempotencyKey });
    return envelope(toBinary(AppendRequestSchema, request));
  });
  const before = await storedEntries(ledger);
  const { done, seconds } = await templateLoad(bench, {
    ...spreadOver(bench, templates, count),
    port: ledger.ports.grpc,
    path: paths.append,
    uniqueDigits,
  });
  // A repeated idempotency key would be answered without a write.
  const added = (await storedEntries(ledger)) - before;
  if (added < done) throw new Error(`${done} appends were answered, ${added} entries were added`);
  await updateLogOfLogs(ledger);
  return done / seconds;
}

async function putRate(bench: Bench, etcd: Etcd, messages: readonly AgentMessage[]): Promise<number> {
  const templates = messages.map(({ payload }) => putBody(firstContext, payload));
  const before = await etcd.revision();
  const { done, seconds } = await templateLoad(bench, {
    ...spreadOver(bench, templates, contexts),
    port: etcd.port,
    path: etcdPut,
    uniqueDigits: 0,
  });
  const added = (await etcd.revision()) - before;
  if (added < done) throw new Error(`${done} puts were answered, ${added} revisions were added`);
  return done / seconds;
}

/** Returns the load that replaces the number in the id of the first context by any below `count`. */
function spreadOver(
  { seconds }: Bench,
  templates: readonly Uint8Array[],
  count: number,
): Omit<TemplateLoad, "port" | "path" | "uniqueDigits"> {
  const digits = String(contexts).length;
  const at = Buffer.from(templates[0] ?? []).indexOf(firstContext) + firstContext.length - digits;
  return { templates, number: { at, digits, count }, connections: 8, streams: 16, seconds };
}

async function storedEntries(ledger: Ledger): Promise<number> {
  const [, entries] = /^converge_ledger_entries (\S+)$/m.exec(await ledger.metrics()) ?? [];
  if (entries === undefined) throw new Error("the metrics do not have converge_ledger_entries");
  return Number(entries);
}

/** Work that a turn has left would slow the next turn, which measures something else. */
async function updateLogOfLogs(ledger: Ledger): Promise<void> {
  await (await fetch(`${ledger.url}/tlog/node/checkpoint`)).text();
}
