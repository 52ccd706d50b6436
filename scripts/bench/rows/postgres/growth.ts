import { Postgres } from "../../../../src/record/store/postgres/postgres-store.ts";
import { until } from "../../../../test/support/until.ts";
import { methods, mustCall } from "../../../trials/world/call.ts";
import type { Line } from "../../line.ts";
import { alternate } from "../../measure/alternate.ts";
import type { Ledger } from "../../peers/ledger.ts";
import { type Database, startDatabase, startLedgerOn } from "../../peers/postgres.ts";
import type { Bench } from "../../run/bench.ts";
import { filledContextId, fillStore } from "../../run/fill-contexts.ts";
import { unaryLoad } from "../../run/load.ts";
import { appendBody, key, listBody, newestBody, paths } from "../../run/requests.ts";
import { calls, rateOf } from "./loads.ts";

const smallContexts = 200;
const entriesEach = 100;
const page = 20;
const inFlight = 128;
const settleMsMax = 900_000;

type Operation = readonly [what: string, path: string, body: (contextId: string) => Uint8Array];

/** Appends come last: a server keeps what it has appended in memory, and pages are to come from the database. */
const operations: readonly Operation[] = [
  [`Get the newest ${page}`, paths.get, (contextId) => newestBody(contextId, page, "")],
  [`Get the newest ${page} of a key`, paths.get, (contextId) => newestBody(contextId, page, key)],
  [`list ${page} contexts`, paths.list, (contextId) => listBody(contextId, page)],
  ["Append", paths.append, appendBody],
];

/** Calls must not cost more the more there is. Each ledger has a PostgreSQL server of its own. */
export async function growthLines(bench: Bench): Promise<readonly Line[]> {
  const { postgresContexts: largeContexts, seconds } = bench;
  if (!(largeContexts >= smallContexts))
    throw new Error(`--postgres-contexts must be at least ${smallContexts}`);
  await using stack = new AsyncDisposableStack();
  const prepare = async (contexts: number) => {
    const database = stack.use(await startDatabase(bench));
    await fill(database, contexts);
    bench.log(`  ${sizeOf(contexts)} are written`);
    const ledger = stack.use(await startLedgerOn(bench, database));
    await settle(database, ledger);
    return async ([, path, body]: Operation): Promise<number> => {
      const bodies = spreadOver(contexts).map((contextId) => body(contextId));
      return rateOf(await unaryLoad(bench, calls(ledger, { path, bodies, streams: 1, seconds })));
    };
  };
  const largeRate = await prepare(largeContexts);
  const smallRate = await prepare(smallContexts);
  const lines: Line[] = [];
  for (const operation of operations) {
    const { ours, theirs, ratio } = await alternate(
      bench.rounds,
      async () => await largeRate(operation),
      async () => await smallRate(operation),
    );
    lines.push({
      what: `PostgreSQL: ${operation[0]}, at ${sizeOf(largeContexts)}`,
      ours: { value: ours, unit: "/s" },
      against: { name: `at ${sizeOf(smallContexts)}`, value: theirs, unit: "/s" },
      bar: { score: { value: 1 / ratio, unit: "x" }, better: "less", atLeast: 1.3 },
    });
  }
  return lines;
}

async function fill({ url }: Database, contexts: number): Promise<void> {
  await using store = await new Postgres({ address: { url, env: {} }, mayCreate: true }).open();
  await fillStore(store, contexts, entriesEach);
}

/** Does the work that a ledger that grew slowly has behind it, and that would otherwise run beside the measurements. */
async function settle({ server, url }: Database, ledger: Ledger): Promise<void> {
  await until(
    "the log of logs has every context",
    async () => {
      await mustCall({ url: ledger.url, method: methods.checkpoint, request: { nodeLog: true } });
      return (
        (await server.sql("SELECT 1 FROM ledger.context WHERE NOT logged AND id > '' LIMIT 1", url))
          .length === 0
      );
    },
    settleMsMax,
  );
  await server.sql("VACUUM ANALYZE", url);
  await server.sql("CHECKPOINT");
}

/** Contexts at even distances from a random start, each with a full page of the list after it. */
function spreadOver(contexts: number): string[] {
  const ids = Array.from({ length: contexts }, (_, index) => filledContextId(index)).sort();
  const [start, step] = [Math.random(), (contexts - page) / inFlight];
  return Array.from({ length: inFlight }, (_, index) => ids[Math.floor((start + index) * step)] ?? "");
}

function sizeOf(contexts: number): string {
  return `${contexts.toLocaleString("en-US")} contexts and ${(contexts * entriesEach).toLocaleString("en-US")} entries`;
}
