/** Traced chats of several releases on a real server: the comparison and the check in each interface, and their agreement with the list. */

import { afterAll, describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { runCli } from "../../src/cli/cli.ts";
import { ClosedPipeError } from "../../src/cli/cli-io.ts";
import { createLedgerClient, type UsageOptions } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";
import { sized } from "../support/sized.ts";

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url), {
  index: "none",
  drainMs: "0",
});
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

interface Turn {
  readonly chat: string;
  readonly hour: number;
  readonly release?: string | undefined;
  readonly tags?: readonly string[];
  readonly user?: string;
  readonly model?: string;
  /** A reason of the provider, or else an error. */
  readonly end?: string;
}

const startMs = Date.parse("2025-03-14T00:00:00Z");
let spanCount = 0;

async function trace(service: string, turns: readonly Turn[]): Promise<void> {
  const body = JSON.stringify({ resourceSpans: turns.map((turn) => spansOf(service, turn)) });
  const headers = { "content-type": "application/json" };
  expect((await fetch(`${server.url}/v1/traces`, { method: "POST", headers, body })).status).toBe(200);
}

function spansOf(service: string, turn: Turn): object {
  const { chat, hour, release, tags, user, model = "gpt-4o", end = "stop" } = turn;
  const id = String((spanCount += 1));
  const said = (role: string, more: object = {}): string =>
    JSON.stringify([{ role, parts: [{ type: "text", content: `${role} ${service} ${id}` }], ...more }]);
  const attributesOf = (all: object): object[] =>
    Object.entries(all).flatMap(([key, stringValue]) =>
      stringValue ? { key, value: { stringValue: stringValue as string } } : [],
    );
  const isError = end !== "stop" && end !== "length";
  const answer = {
    "gen_ai.output.messages": said("assistant", { finish_reason: end }),
    "gen_ai.usage.input_tokens": "1000",
    "gen_ai.usage.output_tokens": "200",
  };
  const beganMs = startMs + 3_600_000 * hour + 5000 * spanCount;
  const span = {
    traceId: id.padStart(32, "0"),
    spanId: id.padStart(16, "0"),
    name: "chat",
    startTimeUnixNano: `${beganMs}000000`,
    endTimeUnixNano: `${beganMs + 1000 + spanCount}000000`,
    attributes: attributesOf({
      "gen_ai.operation.name": "chat",
      "gen_ai.request.model": model,
      "gen_ai.conversation.id": `${service}-${chat}`,
      "gen_ai.input.messages": said("user"),
      "user.id": user,
      "tag.tags": tags && JSON.stringify(tags),
      ...(!isError && answer),
    }),
    status: isError ? { code: 2, message: end } : undefined,
  };
  const resource = { attributes: attributesOf({ "service.name": service, "service.version": release }) };
  return { resource, scopeSpans: [{ spans: [span] }] };
}

async function rateLast(conversation: string, thumb: "up" | "down"): Promise<void> {
  const { messages } = await client.conversation(conversation);
  const { context, sequence, index } = messages.findLast(({ role }) => role === "assistant") ?? {};
  const message = context === undefined || sequence === undefined ? undefined : { context, sequence, index };
  await client.addFeedback(conversation, { thumb, message });
}

async function run(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  return { code: await runCli(args, io, clientTools), out: io.written.out(), err: io.written.err() };
}

const newRelease = "1.5 $(it's)";
await trace("shop", [
  { chat: "a", hour: 1, release: "1.4" },
  { chat: "b", hour: 2, release: "1.4", end: "the model is overloaded" },
  { chat: "a", hour: 5, release: newRelease, end: "the context is too long" },
  { chat: "c", hour: 6, release: newRelease, end: "length" },
]);
await rateLast("otel/shop/shop-c", "down");
await trace("house", [{ chat: "a", hour: 1, model: "house-model", release: "\u001b[31m" }]);
const shop = ["usage", "otel/shop/", "--during", "2025-03-14"];

describe("the comparison", () => {
  test("is the same in the client, HTTP and --json", async () => {
    const report = await client.usage({
      prefix: "otel/shop/",
      during: "2025-03-14",
      compareBy: "release",
      label: "release=1.4",
    });
    expect(report.comparison?.values).toMatchObject([
      { value: "1.4", outcomes: { turns: 2, failedTurns: 1 } },
    ]);
    const json = JSON.parse(JSON.stringify(report)) as object;
    const query = "prefix=otel/shop/&during=2025-03-14&compare_by=release&label=release%3D1.4";
    expect(await (await fetch(`${server.url}/v1/usage?${query}`)).json()).toEqual(json);
    const { out } = await run(...shop, "--compare-by", "release", "--label", "release=1.4", "--json");
    expect(JSON.parse(out)).toEqual({ during: "2025-03-14", ...json });
  });

  test("is printed unasked, with a command that a shell runs as it is", async () => {
    const { out } = await run(...shop);
    expect(out).toMatch(
      /\n1\.5 \S+ +2025-03-14 05:00 +2 +1 \(50%\) +1 +1 +~\$0\.00\d+\+ +1\.0 s +1 cut\n1\.4 /,
    );
    expect(out).toMatch(/no earlier release had\n.*\n1\.5 .*the context is too long\n\n/);
    expect(out).toContain("Turns by hour");
    const words = /^ {2}converge-ledger (conversations .*)$/m.exec(out)?.[1];
    const { stdout } = Bun.spawnSync(["sh", "-c", String.raw`printf '%s\n' ${words}`]);
    const listed = await run(...stdout.toString().trimEnd().split("\n"));
    expect(listed.out.match(/^otel\S+/gm)).toEqual(["otel/shop/shop-a"]);
  });

  test("has no control characters, and names the labels after an unknown one", async () => {
    expect((await run("usage", "otel/house/", "--compare-by", "release")).out).not.toContain("\u001b");
    const { code, err } = await run(...shop, "--compare-by", "version");
    expect([code, err]).toEqual([
      0,
      expect.stringContaining('the label "version"; their labels are "release"'),
    ]);
  });

  test.each([
    ["--compare-by", "release=1"],
    ["--compare-by", ""],
    ["--label", "release"],
    ["--by", "release"],
  ])("refuses %s %j", async (option, value) => {
    expect((await run("usage", option, value)).code).toBe(2);
  });

  test("leads an MCP client to the failed conversation", async () => {
    const asked = { prefix: "otel/shop/", during: "2025-03-14" };
    const answer = JSON.parse(await callTool(server, "usage", asked)) as { comparison: { label: string }[] };
    expect(answer).toMatchObject({
      totals: { turns: 4, failed_turns: 2, thumbs_down: 1, cut_answers: 1 },
      label_names: ["release"],
      timeline_unit: "hour",
      comparison: [
        { failure_rate: "50%", new_failures: [{ error: expect.stringContaining("too long") }] },
        {},
      ],
    });
    const listed = await callTool(server, "conversations", {
      ...asked,
      label: [answer.comparison[0]?.label],
      failed: true,
    });
    expect(listed.match(/otel\/shop\/shop-\w/g)).toEqual(["otel/shop/shop-a"]);
  });

  test("loses the values of an erased conversation", async () => {
    await trace("gone", [{ chat: "a", hour: 1, tags: ["private"] }]);
    const asked = { prefix: "otel/gone/", compareBy: "tag" };
    expect(JSON.stringify(await client.usage(asked))).toContain("private");
    expect((await run("erase", "--conversation", "otel/gone/gone-a", "--yes")).code).toBe(0);
    expect(JSON.stringify(await client.usage(asked))).not.toContain("private");
  });
});

test("each figure is that of the list, of a count and of a report with the same filters", async () => {
  const turns = fc.record({
    chat: fc.nat(15).map(String),
    hour: fc.nat(71),
    release: fc.constantFrom("1", "2", "3", undefined),
    tags: fc.subarray(["beta", "web"]),
    user: fc.constantFrom("user-1", "user-1", "user-1", "user-2"),
    end: fc.constantFrom("stop", "stop", "stop", "length", "the model is overloaded", "the key is wrong"),
  });
  await trace("random", await fc.sample(turns, { numRuns: sized(50, 300) }));
  const prefix = "otel/random/";
  const listed = async (filters: object): Promise<number> =>
    (await client.conversations({ ...filters, limit: Infinity })).conversations.length;
  const { conversations: all } = await client.conversations({ prefix, limit: 8 });
  for (const [at, { id }] of all.entries()) await rateLast(id, at % 3 === 0 ? "up" : "down");

  const selections: UsageOptions[] = [
    {},
    { during: "2025-03-15", timeZone: "Asia/Kolkata" },
    { user: "user-2", label: ["tag=web"] },
  ];
  for (const selection of selections)
    for (const compareBy of ["release", "tag"]) {
      const { comparison } = await client.usage({ ...selection, prefix, compareBy });
      expect(comparison?.values.length).toBeGreaterThan(0);
      for (const {
        value,
        conversations,
        failedConversations,
        outcomes,
        spend,
        timeToAnswer,
        newFailures,
      } of comparison?.values ?? []) {
        const filters = {
          ...selection,
          prefix,
          label: [selection.label ?? [], `${compareBy}=${value}`].flat(),
        };
        const { totals } = await client.usage(filters);
        expect(totals).toMatchObject({
          conversations,
          failedConversations,
          outcomes,
          spend,
          ...(timeToAnswer && { timeToAnswer }),
        });
        expect([await listed(filters), await listed({ ...filters, failed: true })]).toEqual([
          conversations,
          failedConversations,
        ]);
        expect((await listed({ ...filters, feedback: "down" })) > 0).toBe(Number(outcomes?.thumbsDown) > 0);
        expect((await listed({ ...filters, finish: "length" })) > 0).toBe(Number(outcomes?.cutAnswers) > 0);
        for (const { error } of newFailures) expect(await listed({ ...filters, error })).toBeGreaterThan(0);
        const { user, ...counted } = filters;
        const where = { "step.kind": "user", ...(user && { "step.user": user }) };
        expect((await client.count({ ...counted, where, timeField: "step.time" })).count).toBe(
          Number(outcomes?.turns),
        );
      }
    }
});

describe("--check", () => {
  test("is silent if all conditions hold", async () => {
    const result = await run(
      ...shop,
      "--check",
      "failure-rate<=50%",
      "--check",
      "turns=4",
      "--check",
      "time-p95<2s",
    );
    expect(result).toEqual({ code: 0, out: "", err: "" });
  });

  test("fails with one line, whose link has the filters and a fixed period", async () => {
    const filters = ["--label", "release=1.4", "--time-zone", "+01:00"];
    const result = await run(
      ...shop,
      ...filters,
      "--check",
      "failure-rate<5%",
      "--check",
      "cut=0",
      "--check",
      "cost<0.001",
    );
    expect(result).toEqual({
      code: 1,
      err: "",
      out: `check failed: failure-rate is 50% (1 of 2 turns), which breaks failure-rate<5%; cost is ~$0.0045+, which breaks cost<0.001; during 2025-03-14 (2025-03-14 00:00 to 2025-03-15 00:00, +01:00), prefix otel/shop/, release=1.4; ${server.url}/console/usage?during=2025-03-13T23:00:00Z..2025-03-14T23:00:00Z&prefix=otel%2Fshop%2F&label=release%3D1.4\n`,
    });
  });

  test("gives programs each condition", async () => {
    const { code, out } = await run(...shop, "--check", "thumbs-down=0", "--check", "tokens<5k", "--json");
    expect([code, JSON.parse(out)]).toMatchObject([
      1,
      {
        result: "fails",
        checks: [
          { condition: "thumbs-down=0", value: 1, result: "fails" },
          { condition: "tokens<5k", value: 2400, result: "holds" },
        ],
      },
    ]);
  });

  test("fails also if nobody reads the line", async () => {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
    const stdout = { isTerminal: false, write: () => Promise.reject(new ClosedPipeError()) };
    expect(await runCli([...shop, "--check", "failures=0"], { ...io, stdout }, clientTools)).toBe(1);
  });

  test("passes a call without a price only on request, and a failed call with a note", async () => {
    const house = ["usage", "otel/house/", "--during", "all", "--check", "cost<20"];
    expect(await run(...house)).toMatchObject({
      code: 3,
      out: expect.stringMatching(/^cannot check: .*1 call without a price.*\n$/),
    });
    expect(await run(...house, "--allow-gaps")).toEqual({
      code: 0,
      out: "",
      err: "note: the cost lacks 1 call without a price\n",
    });
    expect(await run(...shop, "--check", "cost<20")).toMatchObject({
      code: 0,
      err: expect.stringContaining("2 calls that failed"),
    });
  });

  test("stays in an empty period, and says that it is empty", async () => {
    expect(await run("usage", "--check", "failure-rate<5%")).toMatchObject({
      code: 0,
      err: expect.stringContaining("no turn matches"),
    });
    expect(await run("usage", "--check", "turns>0")).toMatchObject({
      code: 1,
      out: expect.stringContaining("during 7d"),
    });
  });

  test.each(["--check price<20", "--check cost<20 --compare-by release", "--allow-gaps"])(
    "refuses %s",
    async (options) => {
      expect((await run("usage", ...options.split(" "))).code).toBe(2);
    },
  );

  test("tells a server that is down from a failed condition", async () => {
    const closed = Bun.serve({
      hostname: "127.0.0.1",
      port: 0,
      fetch: () => new Response("down", { status: 404 }),
    });
    try {
      expect(await run("usage", "--check", "cost<20", "--url", closed.url.origin)).toMatchObject({
        code: 3,
        out: "",
      });
    } finally {
      await closed.stop(true);
    }
  });
});
