/** Search over plain HTTP, on the command line and in MCP. */

import { afterAll, describe, expect, setDefaultTimeout, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import { createLedgerClient, vectorMetadata } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { cli as runCommand } from "../conversations/erasing.ts";
import { startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";
import { patienceMs } from "../support/until.ts";
import { expectSearchByConversation } from "./search-checks.ts";

setDefaultTimeout(patienceMs);

const server = await startInProcessServer(new URL("../../src/server/store-writer.ts", import.meta.url));
afterAll(() => server[Symbol.asyncDispose]());
const { url } = server;
const client = createLedgerClient({ url });
await client.append("chat/1", "message", { role: "user", text: "When do we deploy?" });
await client.append("chat/1", "message", { role: "assistant", text: "On Fridays." });
await client.append("chat/2", "tool", '{"order":12345678901234567890,"text":"deploy\\u001b[2J failed"}');

interface Shown {
  readonly context: string;
  readonly sequence: number;
}

function namesOf(hits: readonly Shown[]): string[] {
  return hits.map(({ context, sequence }) => `${context}@${sequence}`);
}

describe("plain HTTP", () => {
  async function search(path: string, init?: RequestInit): Promise<{ hits: Shown[]; next?: string }> {
    return (await (await fetch(url + path, init)).json()) as { hits: Shown[] };
  }
  const post = (body: string): ReturnType<typeof search> => search("/v1/search", { method: "POST", body });

  test("answers with entries, excerpts and neighbours", async () => {
    expect(await search("/v1/search?prefix=chat/&q=fridays&since=30d&around=1")).toMatchObject({
      hits: [
        {
          context: "chat/1",
          sequence: 2,
          key: "message",
          json: { text: "On Fridays." },
          excerpt: expect.stringContaining("On Fridays."),
          before: [{ sequence: 1, json: { role: "user" } }],
          after: [],
        },
      ],
      complete: true,
    });
  });

  test("takes patterns and repeated filters, and keeps them in next", async () => {
    const first = await search("/v1/search?context=chat/*&json.role=user&json[role]=assistant&limit=1");
    const second = await search(first.next ?? "");
    expect([namesOf(first.hits), namesOf(second.hits), second.next]).toEqual([
      ["chat/1@2"],
      ["chat/1@1"],
      undefined,
    ]);
  });

  test("takes the same parameters as JSON, with all digits of a number", async () => {
    const { hits } = await post(
      '{"prefix":"chat/","q":null,"limit":5,"json":{"order":12345678901234567890}}',
    );
    expect(namesOf(hits)).toEqual(["chat/2@1"]);
    expect(await post('{"prefix":"chat/","key":["tool","message"],"near":false}')).toEqual(
      await search("/v1/search?prefix=chat/&key=tool&key=message"),
    );
  });

  test("compares and excludes with where", async () => {
    const above = await post('{"prefix":"chat/","where":["json.order>12345678901234567889"]}');
    expect(namesOf(above.hits)).toEqual(["chat/2@1"]);
    const others = await search("/v1/search?prefix=chat/&where=json.role!=user");
    expect(namesOf(others.hits)).toEqual(["chat/2@1", "chat/1@2"]);
  });

  test.each([
    ['{"query":"x"}', { reason: "PARAMETER_UNKNOWN", remedy: "use q" }],
    ['{"since":"last week"}', { reason: "PARAMETER_INVALID", field: "since" }],
    ['{"limit":101}', { reason: "PARAMETER_INVALID", field: "limit" }],
    ["q=x", { reason: "MESSAGE_MALFORMED" }],
    ['{"q":"x"} y', { reason: "MESSAGE_MALFORMED" }],
  ])("refuses the body %s", async (body, problem) => expect(await post(body)).toMatchObject(problem));

  test("refuses a body past its limit", async () => {
    expect(await post(JSON.stringify({ q: "x".repeat(140_000) }))).toMatchObject({
      status: 413,
      limit: 131_072,
    });
  });
});

describe("the command", () => {
  async function cli(...args: string[]): Promise<{ code: number; out: string; err: string }> {
    const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
    const code = await runCli(["search", ...args], io, clientTools);
    return { code, out: io.written.out(), err: io.written.err() };
  }

  test("prints a line for each hit and neighbour, without control characters", async () => {
    const { out } = await cli("deploy", "--context", "chat/*", "--around", "1");
    const names = out
      .trimEnd()
      .split("\n")
      .map((line) => line.split("\t")[0] ?? "");
    expect(names.toSorted()).toEqual(["  chat/1@2", "chat/1@1", "chat/2@1"]);
    expect(out).not.toContain("\u001b");
  });

  test("cuts the ids from LangGraph's keys, but only in a terminal's text", async () => {
    const id = "1f204294-c629-691a-bfff-c0c42533821d";
    const ownKeys = [`id:${id}`, `order:eu:${id}`];
    const keys = [`checkpoint:billing%3A${id}`, `write::${id}`, `write:billing%3A${id}:${id}`, ...ownKeys];
    await client.appendBatch(
      "keys",
      keys.map((key, at) => ({ key, payload: at === 2 ? "samovar" : "cup" })),
    );
    async function lines(isTerminal: boolean, ...flags: string[]): Promise<string[]> {
      const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url }, isTerminal });
      await runCli(["search", "samovar", "--context", "keys", "--around", "2", ...flags], io, clientTools);
      return io.written.out().trimEnd().split("\n");
    }
    expect((await lines(true)).map((line) => line.split("\t")[2])).toEqual([
      "checkpoint:billing…",
      "write:…",
      "write:billing…",
      ...ownKeys,
    ]);
    expect((await lines(false)).map((line) => line.split("\t")[2])).toEqual(keys);
    expect((await lines(true, "--json")).map((line): unknown => JSON.parse(line))).toMatchObject([
      { key: keys[2] },
    ]);
  });

  test("reads as many pages as -n needs, and says that there are more", async () => {
    await client.appendBatch(
      "many",
      Array.from({ length: 130 }, () => ({ key: "k", payload: "x" })),
    );
    const { out, err } = await cli("--prefix", "many", "-n", "120", "--json");
    const hits = out
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line) as Shown);
    expect(hits.map(({ sequence }) => sequence)).toEqual(Array.from({ length: 120 }, (_, at) => 130 - at));
    expect(JSON.parse(err)).toMatchObject({ notice: "next-page" });
  });

  test("marks a retirement with --current", async () => {
    await client.append("pets", "note", "A parrot.");
    await client.append("pets", "note", "Untrue.", {
      causes: ["pets@1"],
      metadata: { correction: "retires" },
    });
    expect((await cli("untrue", "--current")).out).toEndWith("\tcorrection=retires\n");
    expect((await cli("untrue")).out).not.toContain("retires");
  });

  test("says that nothing matches, and refuses a filter without a value", async () => {
    expect(await cli("--where", "json.role=nobody")).toEqual({ code: 0, out: "", err: "no entry matches\n" });
    expect((await cli("--context", "chat")).err).toContain("give 'chat*'");
    expect((await cli("chat/*", "deploy")).err).toContain("give --context 'chat/*'");
    expect(await cli("--where", "failed")).toMatchObject({
      code: 2,
      err: expect.stringContaining("FIELD=VALUE"),
    });
  });
});

describe("recall", () => {
  async function recall(given: object): Promise<{ entries: Shown[]; next?: object; note?: string }> {
    return JSON.parse(await callTool(server, "recall", given)) as { entries: Shown[] };
  }

  test("answers a question from all contexts, with neighbours, also if every argument is filled in", async () => {
    const empty = {
      context: "",
      prefix: "",
      key: "",
      words: "",
      after: 0,
      sequence: 0,
      from_start: false,
      page: "",
    };
    const { entries } = await recall({ ...empty, query: "what happens on Fridays?" });
    expect(entries).toMatchObject([
      {
        context: "chat/1",
        sequence: 2,
        before: [{ sequence: 1, text: expect.stringContaining("When do we deploy?") }],
      },
    ]);
  });

  test("filters without a question", async () => {
    expect(namesOf((await recall({ where: "json.role=user", since: "1d" })).entries)).toEqual(["chat/1@1"]);
    expect(namesOf((await recall({ query: "deploy", words: "failed" })).entries)).toEqual(["chat/2@1"]);
    expect((await recall({ query: "deploy", context: "memory" })).note).toStartWith("No entries match");
  });

  test("shows notes without their unrelated neighbours, on every page", async () => {
    for (const text of ["The cat is Tom.", "Rent is due.", "The cat likes fish."])
      await callTool(server, "remember", { text });
    const first = await recall({ query: "cat", limit: 1 });
    const entries = [...first.entries, ...(await recall(first.next ?? {})).entries];
    expect(namesOf(entries).toSorted()).toEqual(["memory@1", "memory@3"]);
    expect(entries.filter((entry) => "before" in entry || "after" in entry)).toEqual([]);
  });

  test("stays within its budget, and next leads to every hit once", async () => {
    const payload = `ibis ${"語 ".repeat(2000)}`;
    await client.appendBatch(
      "long",
      Array.from({ length: 60 }, () => ({ key: "k", payload })),
    );
    const names: string[] = [];
    let pages = 0;
    for (let next: object | undefined = { query: "ibis", limit: 200 }; next !== undefined; pages += 1) {
      const answer = await recall(next);
      names.push(...namesOf(answer.entries));
      next = answer.next;
    }
    expect([names.length, new Set(names).size, pages > 1]).toEqual([60, 60, true]);
  });
});

describe("by conversation", () => {
  test("every door names, limits and groups", async () => {
    await expectSearchByConversation({ writeUrl: url, searchUrl: url });
    const hit = { conversation: "otel/shop/kettle-1", user: "customer-1", title: "Is kettle 4711 paid?" };
    const answer = await fetch(`${url}/v1/search?q=kettle&user=customer-1&group_by=conversation`);
    expect(await answer.json()).toMatchObject({ hits: [hit] });
    const question = { query: "kettle", conversation: "kettle-1", group_by: "conversation" };
    expect(JSON.parse(await callTool({ url }, "recall", question))).toMatchObject({ entries: [hit] });
    const printed = async (flags: string): Promise<string> =>
      (await runCommand(url, `search paid ${flags}`.split(" "))).out;
    expect(await printed("--conversation kettle-1")).toEndWith(`\tconversation=${hit.conversation}\n`);
    const grouped = "--user customer-1 --group-by conversation";
    expect(await printed(grouped)).toStartWith(`${Object.values(hit).join("\t")}\n  otel/traces/`);
    expect(JSON.parse(await printed(`${grouped} --json`))).toMatchObject(hit);
  });

  test("a search by meaning is limited too", async () => {
    const metadata = vectorMetadata([1, 0], "small");
    for (const user of ["a", "b"])
      await client.append(
        `meant/${user}`,
        "message",
        { role: "user", content: "tea", user_id: user },
        { metadata },
      );
    for (const text of ["", "drink"]) {
      const { hits } = await client.search({ text, vector: [1, 0], vectorModel: "small", user: "a" });
      expect(hits.map(({ conversation }) => conversation)).toEqual(["meant/a"]);
    }
  });

  test("an empty id never widens the search", async () => {
    expect((await fetch(`${url}/v1/search?q=kettle&user=`)).status).toBe(400);
    expect((await runCommand(url, ["search", "kettle", "--user", ""])).err).toContain("the id is empty");
    await expect(client.search({ conversation: "" })).rejects.toThrow("conversation is empty");
  });
});

test("each door searches what was said in a period", async () => {
  const said = { role: "user", content: "Is the gazebo free?" };
  await client.append("march/1", "message", { ...said, timestamp: "2025-03-31T23:00:00Z" });
  await client.append("may/1", "message", { ...said, timestamp: "2025-05-02T10:00:00Z" });
  const found = [{ context: "march/1" }];
  const [during, timeZone] = ["2025-04", "Asia/Tokyo"];
  expect(await client.search("gazebo", { during, timeZone })).toMatchObject({ hits: found });
  const response = await fetch(`${url}/v1/search?q=gazebo&during=${during}&time_zone=${timeZone}`);
  expect(await response.json()).toMatchObject({ hits: found });
  const printed = await runCommand(
    url,
    `search gazebo --during ${during} --time-zone ${timeZone} --json`.split(" "),
  );
  expect([JSON.parse(printed.out)]).toMatchObject(found);
  const recalled = await callTool(server, "recall", { during: "2025-03" });
  expect(JSON.parse(recalled)).toMatchObject({ entries: found });
  expect(await callTool(server, "recall", { during: "March" })).toContain("is no period");
});
