import { afterAll, expect, test } from "bun:test";
import { Uint8ArrayReader, Uint8ArrayWriter, ZipWriter } from "@zip.js/zip.js/lib/zip-core-custom.js";
import { runCli } from "../../../src/cli/cli.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { memoryIo } from "../../support/memory-io.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { clientTools } from "../client-tools.ts";

const held = new AsyncDisposableStack();
const folder = held.use(temporaryDirectory()).path;
const { url } = held.use(await startServerProcess({ data: `${folder}/data` }));
afterAll(() => held.disposeAsync());

async function cli(...args: string[]): Promise<string> {
  const io = memoryIo({ env: { CONVERGE_LEDGER_URL: url } });
  await runCli(args, io, clientTools);
  return io.written.err().replace(/^\d+ conversations?, \d+ users?\n/m, "") + io.written.out();
}

async function importFile(name: string, data: unknown, ...flags: string[]): Promise<string> {
  await Bun.write(`${folder}/${name}`, data instanceof Uint8Array ? data : JSON.stringify(data));
  return await cli("import", `${folder}/${name}`, ...flags);
}

/** Each text is the id of its message. The last one is the current node. */
function chat(id: string, updated: number, texts: string, more: Record<string, object> = {}): object {
  const ids = ["system", ...texts.split(" ")];
  const nodes = ids.map((text, at) => {
    const role = at === 0 ? "system" : at % 2 === 1 ? "user" : "assistant";
    const content = { content_type: "text", parts: [at === 0 ? "" : text] };
    const message = {
      id: text,
      author: { role },
      create_time: 1.7e9 + at,
      content,
      weight: 1,
      ...more[text],
    };
    return [text, { id: text, message, parent: ids[at - 1] ?? null }] as const;
  });
  const mapping = Object.fromEntries(nodes.toReversed());
  return { title: id, update_time: 1.7e9 + updated, mapping, current_node: ids.at(-1), id };
}

/** Returns the texts of a conversation, those of abandoned branches in brackets. */
async function shown(id: string): Promise<string> {
  const { messages } = JSON.parse(await cli("show", id, "--json")) as {
    messages: { dropped?: string; parts: { text: string }[] }[];
  };
  return messages.map(({ dropped, parts }) => (dropped ? `[${parts[0]?.text}]` : parts[0]?.text)).join(" ");
}

async function zipOf(files: Record<string, unknown>, options = {}): Promise<Uint8Array> {
  const writer = new ZipWriter(new Uint8ArrayWriter(), { useWebWorkers: false, ...options });
  for (const [name, value] of Object.entries(files))
    await writer.add(name, new Uint8ArrayReader(Buffer.from(JSON.stringify(value))));
  return await writer.close();
}

test("later exports add only what is new, and the branch of the latest is current", async () => {
  expect(await importFile("1.json", [chat("grown", 1, "a b c d")])).toStartWith("5 entries added");
  expect(await importFile("3.json", [chat("grown", 3, "a b e f")])).toStartWith("2 entries added");
  expect(await importFile("2.json", [chat("grown", 2, "a g")])).toStartWith("1 entry added");
  expect(await shown("chats/grown")).toBe("a b [c] [d] e f [g]");
  const longer = { d: { content: { content_type: "text", parts: ["dd"] } } };
  await importFile("4.json", [chat("grown", 4, "a b c d h", longer)]);
  expect(await shown("chats/grown")).toBe("a b c dd [e] [f] [g] h");
  expect(await cli("show", "chats/grown")).toMatch(/earlier wording.*\n +d\n/);
});

test("calls have their results, and hidden messages and bookkeeping are not found", async () => {
  const more = {
    profile: { metadata: { is_visually_hidden_from_conversation: true } },
    call: {
      recipient: "python",
      content: { content_type: "code", text: "6*7" },
      metadata: { model_slug: "o3" },
    },
    out: {
      author: { role: "tool", name: "python" },
      content: { content_type: "execution_output", text: "42" },
    },
    idea: { content: { content_type: "thoughts", thoughts: [{ summary: "", content: "multiply" }] } },
  };
  await importFile("tools.json", [chat("tools", 1, "profile call out idea", more)]);
  expect(await cli("show", "chats/tools")).toMatch(
    /o3\n +call python\n +6\*7\n +result.*\n +42\n[^]*reasoning/,
  );
  expect(await cli("search", "multiply")).toContain("chats/tools");
  for (const word of ["profile", "weight"]) expect(await cli("search", word)).not.toContain("chats/tools");
});

test("an erased chat does not come back with the next export", async () => {
  await importFile("erased.json", [chat("erased", 1, "secret ответ 返事")]);
  await cli("erase", "chats/erased", "--yes");
  expect(await importFile("next.json", [chat("erased", 2, "secret ответ 返事")])).toContain(
    "0 entries added",
  );
  expect(await cli("dump", "chats/erased")).not.toContain("secret");
});

test("flags for whole records, and a file that was imported whole, keep their meaning", async () => {
  const chats = [chat("whole", 1, "a b")];
  expect(await importFile("whole.json", chats, "--context", "mine")).toMatch(/--shape conv[^]*1 entry added/);
  expect(await importFile("whole.json", chats, "--shape", "records")).toStartWith("1 entry added");
  expect(await importFile("whole.json", chats)).toMatch(/--shape conv[^]*0 entries added/);
  expect(await importFile("whole.json", chats, "--shape", "conversations")).toStartWith("3 entries added");
});

test.each([
  ["conversations", "from", "value"],
  ["conversation", "role", "content"],
  ["items", "from", "text"],
  ["messages", "from", "value"],
])("ShareGPT with %s, %s and %s is read after an empty chat", async (list, from, value) => {
  const messages = ["human", "gpt"].map((speaker) => ({ [from]: speaker, [value]: `${speaker}-text` }));
  await importFile(`${list}.json`, [{ [list]: [] }, { conversation_id: list, [list]: messages }]);
  expect(await cli("show", `chats/${list}`)).toMatch(/\nuser .*\n +human-text\n\nassistant .*\n +gpt-text/);
});

test("a call in a ShareGPT file has its result", async () => {
  const conversations = [
    { from: "function_call", value: '{"name":"add","arguments":{}}' },
    { from: "observation", value: "42" },
  ];
  await importFile("calls.json", { conversation_id: "calls", conversations });
  expect(await cli("show", "chats/calls")).toMatch(/call add\n +\{\}\n +result.*\n +42/);
});

/** Returns the texts of each conversation below a prefix, by the last part of its name. */
async function shownBelow(prefix: string): Promise<Record<string, string>> {
  const lines = (await cli("dump", "--prefix", prefix)).trim().split("\n");
  const ids = new Set(lines.map((line) => (JSON.parse(line) as { contextId: string }).contextId));
  const texts: Record<string, string> = {};
  for (const id of ids) texts[id.split("/").at(-1) ?? ""] = await shown(id);
  return texts;
}

test.each([
  ["conversations", "id", "7"],
  ["messages", "id", "5b0c7a52-1f0e-4d7a"],
  ["items", "conversation_id", "same"],
])("ShareGPT chats in %s with the same %s stay apart", async (list, name, id) => {
  const chats = [id, id, `${id}~2`, id].map((each, at) => ({
    [name]: each,
    [list]: ["hi", `answer${at}`].map((value) => ({ from: value === "hi" ? "human" : "gpt", value })),
  }));
  const flags = ["--prefix", `repeated-${list}/`];
  await importFile(`repeated-${list}.json`, chats.slice(0, 2), ...flags);
  expect(await importFile(`repeated-${list}.json`, chats, ...flags)).toStartWith("6 entries added, 6 al");
  expect(await shownBelow(`repeated-${list}/`)).toEqual({
    [id]: "hi answer0",
    [`${id}~2`]: "hi answer1",
    [`${id}~2~2`]: "hi answer2",
    [`${id}~3`]: "hi answer3",
  });
});

test("pairs and a system field become messages, and two files may count their chats from 1", async () => {
  for (const human of ["one", "two"]) {
    const record = { conversation_id: 1, system: "brief", conversation: [{ human, assistant: "yes", n: 5 }] };
    await importFile(`${human}.json`, record, "--prefix", "pairs/");
    expect(await shownBelow(`pairs/${human}`)).toEqual({ 1: `brief ${human} yes` });
  }
  expect((await cli("dump", "--prefix", "pairs/one")).match(/brief|"n":5/g)).toEqual(["brief", '"n":5']);
});

test("chats in OpenAI's form with the same id share their context, as in 0.3.0", async () => {
  const chats = ["a", "b"].map((content) => ({ id: 1, system: "s", messages: [{ role: "user", content }] }));
  await importFile("shared.json", chats, "--prefix", "shared/");
  expect(await shownBelow("shared/")).toEqual({ 1: "a b" });
});

test("chats inside an object cause a notice", async () => {
  const wrapped = { version: 1, conversations: [chat("wrapped", 1, "a b")] };
  expect(await importFile("wrapped.json", wrapped)).toMatch(/field "conversations"[^]*1 entry added/);
});

test("records with other lists stay records", async () => {
  const order = { items: [{ from: "depot", value: "7" }], mapping: { a: 1 } };
  expect(await importFile("orders.json", [order])).toBe("1 entry added, 0 already present, in orders\n");
});

test.each([{ zip64: true }, { dataDescriptor: false }])(
  "a zip file with %j gives its numbered files",
  async (options) => {
    const [id = ""] = Object.keys(options);
    const files = {
      "export/conversations-000.json": [chat(id, 1, "a b")],
      "export/conversations-001.json": [chat(`${id}-2`, 1, "c")],
      "export/shared_conversations.json": [{ id }],
    };
    expect(await importFile(`${id}.zip`, await zipOf(files, options))).toStartWith("5 entries added");
  },
);

test("nothing is stored from a zip file that is refused", async () => {
  const files = { "conversations.json": [chat("refused", 1, "a b")] };
  const plain = Buffer.from(await zipOf(files, { level: 0 }));
  const refusals = {
    "central directory": plain.subarray(0, -30),
    CRC32: Buffer.from(plain.toString("latin1").replace('["b"]', '["c"]'), "latin1"),
    encrypted: await zipOf(files, { password: "secret" }),
    "no conversations.json": await zipOf({ "user.json": {} }),
    "500 times": await zipOf({ "conversations.json": " ".repeat(2e6) }),
  };
  for (const [cause, zip] of Object.entries(refusals))
    expect(await importFile("bad.zip", zip)).toContain(cause);
  expect(await cli("ls")).not.toContain("refused");
});

/** A step is `PARENT>ID`, or only the id. Questions begin with q. */
function stepsOf(steps: string): { id: string; parent: string | undefined; isQuestion: boolean }[] {
  return steps.split(" ").map((step) => {
    const [id = "", parent] = step.split(">").toReversed();
    return { id, parent, isQuestion: id.startsWith("q") };
  });
}

function claudeChat(uuid: string, steps: string, more: Record<string, object> = {}): object {
  const messages = stepsOf(steps).map(({ id, parent, isQuestion }, at) => ({
    uuid: id,
    text: id,
    sender: isQuestion ? "human" : "assistant",
    created_at: new Date(1.7e12 + at * 1000),
    attachments: [],
    parent_message_uuid: parent === "" ? "00000000-0000-4000-8000-000000000000" : parent,
    ...more[id],
  }));
  return { uuid, name: `About ${uuid}`, chat_messages: messages };
}

function webUiChat(
  name: string,
  steps: string,
  currentId: string,
  more: Record<string, object> = {},
): object {
  const nodes = stepsOf(steps).map(({ id, parent = null, isQuestion }, at) => {
    const role = isQuestion ? "user" : "assistant";
    return [
      id,
      { id, parentId: parent, childrenIds: [], role, content: id, timestamp: 1.7e9 + at, ...more[id] },
    ] as const;
  });
  const history = { messages: Object.fromEntries(nodes.toReversed()), currentId };
  return {
    id: name,
    user_id: "user-7",
    title: `About ${name}`,
    chat: { history },
    updated_at: 1.7e9 + nodes.length,
  };
}

test("Claude's retries and edits are abandoned branches, with or without parents", async () => {
  await importFile("claude.json", [
    claudeChat("retried", ">q1 q1>a1 q1>a2 a2>q2 q2>a3 a2>q3"),
    claudeChat("restarted", ">q1 q1>a1 >q2 a1>q3", { a1: { text: "" } }),
    claudeChat("flat", "q1 a1 a2 q2 q3"),
  ]);
  expect(await shown("chats/retried")).toBe("q1 [a1] a2 [q2] [a3] q3");
  expect(await shown("chats/restarted")).toBe("q1 [q2] q3");
  expect(await shown("chats/flat")).toBe("q1 [a1] a2 q2 q3");
});

test("Claude's attachments are shown and found, and so is the newest title", async () => {
  const attachments = [{ file_name: "paste.txt", extracted_content: "The allotment" }];
  const pasted = claudeChat("pasted", "q1 a1", {
    q1: { text: "", attachments, files: [{ file_name: "plan.png" }] },
  });
  await importFile("pasted.json", [pasted]);
  expect(await cli("show", "chats/pasted")).toMatch(/About pasted[^]*paste.txt[^]*The allotment[^]*plan.png/);
  expect(await cli("search", "allotment")).toContain("chats/pasted");
  await importFile("renamed.json", [{ ...pasted, name: "The rent" }]);
  expect(await cli("show", "chats/pasted")).toContain('"The rent"');
});

test("Open WebUI's branches are all kept, and a later export adds only what is new", async () => {
  await importFile("webui-1.json", [webUiChat("tree", "q1 q1>a1 q1>a2", "a1")]);
  expect(await shown("chats/tree")).toBe("q1 a1 [a2]");
  const later = [webUiChat("cycle", "a1>q1 q1>a1", "gone"), webUiChat("tree", "q1 q1>a1 q1>a2 a2>q2", "q2")];
  expect(await importFile("webui-2.json", later)).toContain("4 entries added, 4 already present");
  expect(await shown("chats/tree")).toBe("q1 [a1] a2 q2");
});

test("Open WebUI's answers have their model, usage, reasoning, calls and errors", async () => {
  const content = `<details type="reasoning" done="true">\n<summary>Thought</summary>\n&gt; ponder\n</details>
<details type="tool_calls" done="true" id="c" name="clock" arguments="&quot;{}&quot;" result="&quot;noon&quot;">
<summary>Tool Executed</summary>\n</details>\nIt is lunchtime`;
  const more = {
    a1: { content, model: "llama3", info: { prompt_eval_count: 31, eval_count: 17 } },
    a2: {
      content: "",
      output: [{ type: "message", content: [{ type: "output_text", text: "Soup" }] }],
      error: { content: "Overloaded" },
    },
  };
  await importFile("webui-3.json", [webUiChat("rich", "q1 q1>a1 a1>q2 q2>a2", "a2", more)]);
  const text = await cli("show", "chats/rich");
  expect(text).toMatch(
    /About rich.*user-7[^]*llama3[^]*reasoning[^]*call clock[^]*noon[^]*lunchtime[^]*Soup[^]*Overloaded/,
  );
  expect(text).toMatch(/31.* 17/);
  expect(text).not.toContain("details");
  expect(await cli("search", "lunchtime")).toContain("chats/rich");
});
