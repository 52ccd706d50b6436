/** Labels from an exporter's request to the output of a server, and their erasure. */

import { afterAll, expect, setDefaultTimeout, test } from "bun:test";
import { allItemsOf } from "../../../src/api/mcp/conversation-items.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { attributes, newId, post, span } from "../../adapters/otel/requests.ts";
import { filesWith } from "../../support/file-contents.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { patienceMs } from "../../support/until.ts";
import { cli } from "../evidence-data.ts";
import { model } from "../span-trees.ts";

setDefaultTimeout(4 * patienceMs);
const server = await startServerProcess();
afterAll(() => server[Symbol.asyncDispose]());
const client = createLedgerClient({ url: server.url });

async function run(...args: string[]): Promise<string> {
  const { code, out, err } = await cli(args, { env: { CONVERGE_LEDGER_URL: server.url } });
  if (code !== 0) throw new Error(err);
  return out;
}

/** Each turn is a release with its metadata. */
async function trace(chat: string, turns: readonly (readonly [string, object])[]): Promise<string> {
  const history: string[] = [];
  for (const [at, [release, metadata]] of turns.entries()) {
    history.push(`Question ${at} of ${chat}`);
    const call = model("", history, `Answer ${at} of ${chat}`).attributes as Record<string, string>;
    history.push(`Answer ${at} of ${chat}`);
    const own = attributes({
      ...call,
      "session.id": chat,
      "user.id": chat,
      metadata: JSON.stringify(metadata),
    });
    const times = { startTimeUnixNano: `${Date.now() - 9000 + at * 1000}000000` };
    const resource = attributes({
      "service.name": "shop",
      "deployment.environment.name": "qa",
      "service.version": release,
    });
    const spans = [span(newId(), "chat", { ...own, ...times })];
    await post(
      `${server.url}/v1/traces`,
      JSON.stringify({ resourceSpans: [{ resource, scopeSpans: [{ spans }] }] }),
    );
  }
  return `otel/shop/${chat}`;
}

const labelLinesOf = async (id: string): Promise<string[]> =>
  (await run("show", id)).split("\n").filter((line) => line.includes("labels: "));

test("show has all labels in its head, and those that differ where they change", async () => {
  const id = await trace("upgraded", [
    ["1.4", {}],
    ["1.4", {}],
    ["1.5", { plan: "pro\u202e" }],
  ]);
  expect(await labelLinesOf(id)).toEqual([
    "labels: environment=qa  plan=pro\\u{202e}  release=1.4  release=1.5",
    "labels: release=1.4",
    "labels: plan=pro\\u{202e}  release=1.5",
  ]);
  expect(
    await labelLinesOf(
      await trace("steady", [
        ["1.4", {}],
        ["1.4", {}],
      ]),
    ),
  ).toEqual(["labels: environment=qa  release=1.4"]);
});

test("the head counts the values of a label that each request has", async () => {
  const id = await trace(
    "busy",
    Array.from({ length: 6 }, (_, at) => ["1.4", { request_id: at }] as const),
  );
  expect((await labelLinesOf(id)).slice(0, 2)).toEqual([
    "labels: environment=qa  release=1.4  request_id=(6 values)",
    "labels: request_id=0",
  ]);
});

test("each message has its labels over HTTP, and each question in MCP", async () => {
  const id = await trace("short", [["1.4", {}]]);
  const labels = ["environment=qa", "release=1.4"];
  const response = await fetch(`${server.url}/v1/conversations/${id}`);
  expect(await response.json()).toMatchObject({ messages: [{ labels }, { labels }] });
  const items = allItemsOf(await client.conversation(id));
  expect(items.map(({ fields }) => Reflect.get(fields, "labels") as unknown)).toEqual([labels, undefined]);
});

test.each(["conversation", "user"])("no file has the labels of an erased %s", async (kind) => {
  const [release, plan] = [`release-${newId()}`, `plan-${newId()}`];
  const id = await trace(`erased-${kind}`, [[release, { plan }]]);
  const listed = async (): Promise<number> =>
    (await client.conversations({ label: `plan=${plan}` })).conversations.length;
  expect(await listed()).toBe(1);
  expect(await run("usage", "--label", `release=${release}`)).not.toBeEmpty();
  expect(JSON.stringify((await client.countConversations()).labels)).toContain(plan);
  expect(filesWith(server.data, plan)).not.toBeEmpty();

  await run("erase", `--${kind}`, kind === "user" ? "erased-user" : id);
  expect(await listed()).toBe(0);
  expect(JSON.stringify((await client.countConversations()).labels)).not.toContain(plan);
  expect(filesWith(server.data, release, plan)).toEqual([]);
});
