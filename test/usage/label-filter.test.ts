/** The filter `label` of the list, of counts and of searches. */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { runCli } from "../../src/cli/cli.ts";
import type { ConversationsOptions } from "../../src/client/conversations.ts";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { clientTools } from "../cli/client-tools.ts";
import { traceContext } from "../conversations/written-traces.ts";
import { type InProcessServer, startInProcessServer } from "../support/in-process-server.ts";
import { callTool } from "../support/mcp-call.ts";
import { memoryIo } from "../support/memory-io.ts";
import { expectRowsAddUp } from "./adding-up.ts";
import {
  longChat,
  plainChat,
  spanOfTurn,
  stagingChat,
  storeLabelledChats,
  storeSpans,
} from "./labelled-chats.ts";

const workerUrl = new URL("../../src/server/store-writer.ts", import.meta.url);

let server: InProcessServer;
let client: LedgerClient;

beforeAll(async () => {
  server = await startInProcessServer(workerUrl, { drainMs: "0" });
  client = createLedgerClient({ url: server.url, attemptsMax: 1 });
  await storeLabelledChats(client);
});
afterAll(() => server[Symbol.asyncDispose]());

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: server.url } });
  await runCli(args, io, clientTools);
  return io.written.out() + io.written.err();
}

const get = async (path: string): Promise<string> => (await fetch(`${server.url}/v1/${path}`)).text();
const idsIn = (text: string): string[] =>
  [longChat, stagingChat, plainChat].filter((id) => text.includes(id));

test.each<[ConversationsOptions, string[]]>([
  [{ label: "release=1.5" }, [longChat, stagingChat]],
  [{ label: ["release=1.5", "environment=production"] }, [longChat]],
  [{ label: ["tag=beta", "tag=web"] }, [longChat]],
  [{ label: "release=" }, [plainChat]],
  [{ label: "release=1" }, []],
  [{ label: ["release=1.4", "tag=beta"] }, []],
  [{ label: "environment=production", failed: true }, []],
  [{ label: "environment=staging", failed: true }, [stagingChat]],
  [{ label: "release=1.4", feedback: "down" }, [longChat]],
  [{ label: "release=1.5", feedback: "flagged" }, []],
  [{ label: "release=1.5", feedback: "up" }, [longChat]],
  [{ label: "release=1.5", error: "timed out" }, [stagingChat]],
  [{ label: "release=1.5", user: "user-2" }, [stagingChat]],
  [{ label: "release=1.5", sort: "cost" }, [longChat, stagingChat]],
  [{ label: "release=1.4", during: "2025-06-15T15:06:42.." }, []],
  [{ label: "release=1.4", during: "..2025-06-15T15:06:42" }, [longChat]],
  [{ during: "2025-06-15T15:06:42..", feedback: "down" }, []],
  [{ during: "2025-06-15T15:06:42..", feedback: "up" }, [longChat]],
  [{ during: "..2025-06-15T15:06:42", feedback: "down" }, [longChat]],
  [{ finish: "length" }, [longChat]],
  [{ finish: "length", label: "release=1.4" }, []],
  [{ finish: "refused" }, []],
])("the list with %j", async (options, ids) => {
  const { conversations } = await client.conversations(options);
  expect(conversations.map(({ id }) => id).toSorted()).toEqual(ids);
});

test("the list's count has the turns with the label, and offers all labels", async () => {
  const { all, failed, flagged, labels } = await client.countConversations({ label: "release=1.5" });
  expect([all?.count, failed?.count, flagged?.count]).toEqual([2, 1, 0]);
  expect(labels).toEqual([
    { name: "environment", values: ["production", "staging"], hasMore: false },
    { name: "release", values: ["1.5", "1.4"], hasMore: false },
    { name: "tag", values: ["beta", "web"], hasMore: false },
  ]);
  const ofUser = await client.countConversations({ user: "user-2" });
  expect(ofUser.labels.flatMap(({ values }) => values)).toEqual(["staging", "1.5"]);
});

test("the command, HTTP and MCP take several labels", async () => {
  const label = ["release=1.5", "environment=staging"];
  const query = label.map((each) => `label=${encodeURIComponent(each)}`).join("&");
  const options = label.flatMap((each) => ["--label", each]);
  const answers = [
    await cli("conversations", ...options),
    await get(`conversations?${query}`),
    await callTool(server, "conversations", { label }),
    await cli("search", "kettle", ...options),
    await get(`search?q=kettle&${query}`),
    await callTool(server, "recall", { query: "kettle", label }),
  ];
  expect(answers.map(idsIn)).toEqual(answers.map(() => [stagingChat]));
});

test("a search finds words in the turn that has said them, not in a later history", async () => {
  const found = async (text: string, label: string): Promise<unknown[]> =>
    (await client.search({ text, label })).hits.map(({ conversation }) => conversation);
  expect(await found("kettle", "release=1.4")).toEqual([longChat]);
  expect(await found("kettle", "tag=beta")).toEqual([]);
  expect(await found("toaster", "tag=beta")).toEqual([longChat]);
  expect(await found("kettle", "release=")).toEqual([plainChat]);
});

test.each([
  ["--group-by step.label.release", { "1.4": 100, "1.5": 500, null: 400 }],
  ["--group-by step.label.tag", { beta: 200, web: 200, null: 800 }],
  [`${traceContext(2)} --group-by step.label.release`, { "1.5": 200 }],
  ["--group-by step.label.tag,key", { beta: 200, web: 200, null: 800 }],
  [
    "--group-by step.label.release --label environment=production --during 2025-06",
    { "1.4": 100, "1.5": 200 },
  ],
  ["--group-by step.label.release --where step.label.tag!=beta", { "1.4": 100, "1.5": 300, null: 400 }],
  ["--group-by step.label.release --where step.label.release!=", { "1.4": 100, "1.5": 500 }],
  ["--group-by step.label.release --where step.finish=length", { "1.5": 200 }],
])("count %s", async (options, expected) => {
  const answer = await cli("count", "--sum", "step.input_tokens", "--json", ...options.split(" "));
  const { groups } = JSON.parse(answer) as { groups: { group: object; sums: object }[] };
  const sums = groups.map((each): unknown[] => [Object.values(each.group)[0], Object.values(each.sums)[0]]);
  expect(Object.fromEntries(sums)).toEqual(expected);
});

test("the list, usage and a count agree under each prefix of a chat that is stored and traced", async () => {
  await using own = await startInProcessServer(workerUrl, { drainMs: "0" });
  await expectRowsAddUp(createLedgerClient({ url: own.url, attemptsMax: 1 }));
});

test("a dump has a column for a label", async () => {
  const columns = "step.label.release,step.label.tag,step.finish";
  const table = await cli("dump", "--format", "csv", "--columns", columns, "--where", "step.finish=length");
  expect(table).toContain('1.5,"[""beta"",""web""]",length');
});

test.each([
  [["conversations", "--label", "release"], "is not NAME=VALUE"],
  [["conversations", "--label", "=1.5"], "is not NAME=VALUE"],
  [["search", "--label", "release"], "is not NAME=VALUE"],
  [["conversations", "--label", `a=${"b".repeat(999)}`], "1001 characters, more than 1000"],
  [["conversations", ...Array.from({ length: 9 }, () => "--label=a=b")], "9 labels, more than 8"],
  [["conversations", "--finish", "cut"], "length, filtered, refused, empty"],
  [["count", "--group-by", "step.label."], "step.label.NAME"],
])("refusal %#", async (args, text) => {
  expect(await cli(...args)).toContain(text);
});

test("a label with a value for each request is offered in part, and finds its turn", async () => {
  const spans = Array.from({ length: 30 }, (_, at) => {
    const span = spanOfTurn({ session: `chat-${at}`, talk: [`Question ${at}`, "Answer"] }, 100 + at);
    return { ...span, attributes: { ...span.attributes, metadata: JSON.stringify({ ticket: `t-${at}` }) } };
  });
  await storeSpans(client, spans, "tickets/");
  const [offered] = (await client.countConversations({ prefix: "tickets/" })).labels;
  expect([offered?.name, offered?.values.length, offered?.hasMore]).toEqual(["ticket", 20, true]);
  const { conversations } = await client.conversations({ label: "ticket=t-29" });
  expect(conversations).toMatchObject([{ id: "tickets/shop/chat-29" }]);
});
