/** Causes and Lamport times on the command line and in plain HTTP, against the executable. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { limits } from "../../src/core/limits.ts";
import { bearer, type GuardedServer, startGuarded } from "../access/guarded-server.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { append } from "../support/ledger-world.ts";
import { memoryIo } from "../support/memory-io.ts";

type Json = Record<string, unknown>;

let server: GuardedServer;
const manyCauses = Array.from({ length: limits.causesMax }, (_, at) => `many@${at + 1}`);
/** One line more than a batch may have causes for. */
const linesOverBatch = linesOf(
  ...Array.from({ length: limits.batchCausesMax / limits.causesMax + 1 }, () => ({ causes: manyCauses })),
);

beforeAll(async () => {
  server = await startGuarded("--cors-origin", "https://page.example");
  await cli(["append", "t/facts", "fact", "never delivered"]);
  await cli(["append", "t/plans", "plan", "refund", "--cause", "t/facts@1"]);
  await cli(["append", "t/acts", "act", "paid", "--cause", "t/plans@1", "--cause", "t/facts@1"]);
  await server.admin.appendBatch(
    "many",
    manyCauses.map(() => ({ key: "k" })),
  );
}, 60_000);
afterAll(() => server[Symbol.asyncDispose]());

async function cli(
  args: readonly string[],
  input = "",
  token = server.adminToken,
): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url, CONVERGE_LEDGER_TOKEN: token }, input });
  const code = await runCli(args, io, clientTools);
  const out = io.written
    .out()
    .replaceAll(/\t[\d-]{10}T[\d:.]+Z/g, "\tTIME")
    .replaceAll(/admin \(\w+\)/g, "admin");
  return { code, out, err: io.written.err() };
}

async function ask(path: string, body?: string, headers: Record<string, string> = {}): Promise<Json> {
  const how = body === undefined ? {} : { method: "POST", body };
  const answer = await fetch(`${server.url}/v1/${path}`, {
    ...how,
    headers: { ...bearer(server.adminToken), ...headers },
  });
  return (await answer.json()) as Json;
}

function sendLines(path: string, body: string): Promise<Json> {
  return ask(`contexts/${path}`, body, { "content-type": "application/x-ndjson" });
}

function linesOf(...entries: readonly object[]): string {
  return entries.map((entry) => `${JSON.stringify({ key: "k", ...entry })}\n`).join("");
}

async function causesIn(contextId: string): Promise<unknown[]> {
  return (await server.admin.last(contextId)).map((entry) => entry.toJSON().causes);
}

describe("the command line", () => {
  test("why prints the tree and its bounds, in both directions", async () => {
    expect(await cli(["why", "t/acts@1"])).toEqual({
      code: 0,
      out: `t/acts@1\tTIME\tact\tadmin\tpaid
├─ t/plans@1\tTIME\tplan\tadmin\trefund
│  └─ t/facts@1\t(see below)
└─ t/facts@1\tTIME\tfact\tadmin\tnever delivered
`,
      err: "2 causes, within --depth 100 and --limit 200\n",
    });
    const effects = await cli(["why", "t/facts@1", "--effects", "-n", "2"]);
    expect(effects.out).toContain("t/acts@1\tTIME");
    expect(effects.out).toEndWith("└─ (more effects may follow: a bound was reached)\n");
    expect(effects.err).toContain("incomplete: the walk ended at its limit of 2 entries");
    expect(effects.err).toContain("Erased effects have lost their links");
  });

  test("why names erased and forbidden causes, and its JSON is that of plain HTTP", async () => {
    await cli(["append", "gone", "k", "private words"]);
    await cli(["append", "open", "k", "v", "--cause", "gone@1", "--cause", "many@1"]);
    await cli(["erase", "gone@1", "--reason", "asked", "--yes"]);
    const token = await server.issue("read:open", "read:gone");
    const { out } = await cli(["why", "open@1"], "", token);
    expect(out).toMatch(/├─ gone@1\t\(erased .*: asked\)\n└─ many@1\t\(forbidden: /);
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url, CONVERGE_LEDGER_TOKEN: token } });
    await runCli(["why", "open@1", "--json"], io, clientTools);
    expect(JSON.parse(io.written.out())).toEqual(
      await ask("contexts/open/entries/1/why", undefined, bearer(token)),
    );
  });

  test.each([
    [["why", "t/acts"], 2, "is not CTX@SEQ"],
    [["why", "t/acts"], 2, "converge-ledger show CTX"],
    [["why", "t/acts@1", "--depth", "0"], 2, "from 1 to 10000"],
    [["why", "t/acts@1", "--limit", "10001"], 2, "from 1 to 10000"],
    [["why", "t/acts@9"], 1, "there is no entry"],
    [["append", "none", "k", "v", "--cause", "7"], 2, "is not CTX@SEQ"],
    [["append", "none", "k", "v", "--cause", "t/acts@9"], 1, "does not exist"],
    [["append", "none", "--json-lines", "--cause", "t/acts@1"], 2, "belong into the lines"],
  ])("%j is refused", async (args, code, message) => {
    expect(await cli(args)).toEqual({ code, out: "", err: expect.stringContaining(message) });
  });

  test.each([
    [["get", "t/acts"], "converge-ledger/causes=t/plans@1,t/facts@1\n"],
    [["tail", "t/acts"], "converge-ledger/causes=t/plans@1,t/facts@1\n"],
    [["search", "--where", "cause=t/plans@1"], "t/acts@1\tTIME\tact\tpaid\tcauses=t/plans@1,t/facts@1\n"],
    [["dump", "t/plans", "--columns", "lamport,cause"], "\r\n2,t/facts@1\r\n"],
    [["dump", "t/plans", "--format", "csv"], '""converge-ledger/causes"":""t/facts@1""'],
    [["count", "t/*", "--group-by", "cause"], "t/facts@1\t2\n"],
  ])("%j shows causes without hashes", async (args, text) => {
    const { out } = await cli(args);
    expect(out).toContain(text);
    expect(out).not.toMatch(/[\da-f]{64}/);
  });

  test.each([[["search", "--context", "t/plans", "--json"]], [["dump", "t/plans"]]])(
    "%j has causes and lamport",
    async (args) => {
      expect(JSON.parse((await cli(args)).out)).toMatchObject({ causes: ["t/facts@1"], lamport: 2 });
    },
  );

  test("a line may name an earlier line, and a refused cause is traced to its line", async () => {
    const input = linesOf(
      {},
      {},
      { causes: ["chain@2"] },
      { causes: ["chain@3"] },
      { causes: ["nowhere@1"] },
    );
    const { code, err } = await cli(["append", "chain", "--json-lines"], input);
    expect([code, err]).toEqual([1, expect.stringContaining("because of a cause in line 5")]);
    expect((await causesIn("chain")).slice(0, 3)).toEqual([undefined, undefined, ["chain@2"]]);
  });

  test("appended copies have no causes, although entries with those names exist", async () => {
    const { code, err } = await cli(
      ["append", "copy2", "--json-lines"],
      (await cli(["get", "t/acts", "--json"])).out,
    );
    expect([code, err.match(/without their causes/g)?.length]).toEqual([0, 1]);
    expect(await causesIn("copy2")).toEqual([undefined]);
    const own = await cli(
      ["import", "--shape", "entries", "--context", "own"],
      linesOf({ causes: ["many@1"] }),
    );
    expect([own.code, own.err]).toEqual([
      1,
      expect.stringContaining('line 1: import takes "causes" only from a dump'),
    ]);
  });

  test("appended copies go into a ledger that lacks the causes", async () => {
    await using other = await startListeners();
    const url = ["--url", `http://127.0.0.1:${other.httpPort}`];
    await append(other.ledger, "t/facts", { payload: "another fact" });
    const got = (await cli(["get", "t/acts", "--json"])).out;
    expect((await cli(["append", "t/acts", "--json-lines", ...url], got, "")).code).toBe(0);
    const { out } = await cli(["get", "t/acts", ...url], "", "");
    expect([out.match(/\tpaid/g)?.length, out.includes("causes")]).toEqual([1, false]);
  });

  test("a dump with Lamport times continues the import of a dump without", async () => {
    const dumped = (await cli(["dump", "t/*"])).out;
    const [first = ""] = dumped.split("\n");
    await cli(["import", "--prefix", "again/"], first.replace(',"lamport":1', ""));
    expect((await cli(["import", "--prefix", "again/"], dumped)).out).toStartWith(
      "2 entries added, 1 already present",
    );
  });
});

describe("plain HTTP", () => {
  test("takes a Lamport time as a parameter or a header, and shows the entry's", async () => {
    const path = "contexts/clock/entries?key=k";
    expect(await ask(`${path}&received_lamport=41`, "")).toMatchObject({ lamport: 42 });
    expect(await ask(path, "", { "ledger-received-lamport": "99" })).toMatchObject({ lamport: 100 });
    await sendLines("clock/entries?received_lamport=200", linesOf({}, { receivedLamport: "300" }));
    expect(await ask("contexts/clock/entries?after=2")).toMatchObject({
      entries: [{ lamport: 201 }, { lamport: 301 }],
    });
    await ask(path, "long ".repeat(20_000));
    expect(await ask("search?context=clock&q=long")).toMatchObject({
      hits: [{ shortened: true, lamport: 302 }],
    });
  });

  test.each([
    ["received_lamport=-1", {}, "PARAMETER_INVALID", "received_lamport"],
    [`received_lamport=${limits.lamportMax + 1n}`, {}, "PARAMETER_INVALID", "received_lamport"],
    ["received_lamport=1", { "ledger-received-lamport": "2" }, "PARAMETER_INVALID", "received_lamport"],
    ["", { "ledger-received-lamport": "1e3" }, "PARAMETER_INVALID", "Ledger-Received-Lamport"],
    ["cause=t/facts", {}, "CAUSE_INVALID", "cause"],
    ["cause=t/facts@9", {}, "CAUSE_UNKNOWN", "causes"],
    [[...manyCauses, "t/facts@1"].map((name) => `cause=${name}`).join("&"), {}, "CAUSES_TOO_MANY", "causes"],
  ])("refuses a wrong append: %#", async (query, headers, reason, field) => {
    expect(await ask(`contexts/none/entries?key=k&${query}`, "", headers)).toMatchObject({
      status: 400,
      reason,
      field,
    });
  });

  test("a page of an allowed origin may send the header", async () => {
    const asked = "ledger-received-lamport";
    const { headers } = await fetch(`${server.url}/v1/contexts/c/entries`, {
      method: "OPTIONS",
      headers: {
        origin: "https://page.example",
        "access-control-request-method": "POST",
        "access-control-request-headers": asked,
      },
    });
    expect(headers.get("access-control-allow-headers")).toBe(asked);
  });

  test("stores causes of the query and of lines, and finds them", async () => {
    await ask("contexts/h/a/entries?key=k&cause=many@2&cause=many@3", "");
    await sendLines("h/a/entries?cause=many@2", linesOf({ causes: ["h/a@1", "many@2"] }, {}));
    const entries = [["many@2", "many@3"], ["h/a@1", "many@2"], ["many@2"]].map((causes) => ({ causes }));
    expect(await ask("contexts/h/a/entries")).toMatchObject({ entries });
    expect(await ask("search?cause=h/a@1")).toMatchObject({ hits: [{ sequence: 2 }] });
    expect(await ask("contexts/h/a/entries/1/effects?depth=3&limit=7")).toMatchObject({
      entries: [
        { sequence: 1, links: [1] },
        { context: "h/a", sequence: 2, state: "stored", depth: 1 },
      ],
      complete: true,
      depth: 3,
      limit: 7,
    });
    expect(await ask("contexts/h/a/entries/2/why?limit=1")).toMatchObject({
      entries: [{ more: true }],
      complete: false,
    });
    expect(await ask("contexts/h/a/entries/9/why")).toMatchObject({ status: 404, reason: "ENTRY_UNKNOWN" });
  });

  test.each(["search", "entries", "count"])("%s refuses a filter that names no entry", async (route) => {
    for (const cause of ["t/facts", "t/facts@01"])
      expect(await ask(`${route}?cause=${cause}`)).toMatchObject({ reason: "CAUSE_INVALID", value: cause });
  });

  test.each([
    ["t/facts@9", "CAUSE_UNKNOWN"],
    ["t/facts", "CAUSE_INVALID"],
  ])("names the line with the cause %s", async (cause, reason) => {
    const body = `${linesOf({ causes: ["t/facts@1"] })}\n${linesOf({ causes: [cause] }, {})}`;
    expect(await sendLines("none/entries", body)).toMatchObject({ reason, line: 3, appended: 0 });
  });

  test("readable events have causes and lamport", async () => {
    const address = `${server.url}/v1/contexts/t/plans/watch?from_sequence=0&readable=true`;
    const { body } = await fetch(address, { headers: bearer(server.adminToken) });
    let text = "";
    for await (const bytes of body ?? []) {
      text += Buffer.from(bytes as Uint8Array).toString();
      if (/event: entry\ndata: .*\n/.test(text)) break;
    }
    expect(text).toMatch(/"causes":\["t\/facts@1"\],.*"lamport":2\}\n/);
  });

  test("counts copies that lose their causes", async () => {
    const copied = await sendLines("copy3/entries", (await cli(["dump", "t/*"])).out);
    expect(copied).toMatchObject({ appended: 3, unlinked: 2 });
  });
});

test("both doors cut batches at the bound on causes", async () => {
  expect(await sendLines("cut/entries", linesOverBatch)).toMatchObject({ appended: 65 });
  expect(await cli(["append", "cut", "--json-lines"], `${linesOf({})}${linesOverBatch}`)).toMatchObject({
    code: 0,
    err: "",
  });
});
