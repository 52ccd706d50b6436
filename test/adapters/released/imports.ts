import { outputOf } from "../../../scripts/steps/run.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import type { Scenario, Setup } from "./scenario.ts";
import { storedEntries } from "./stored-entries.ts";

const message = (role: string, content: string): object => ({ role, content });
const turn = (uuid: string): object => ({
  type: "user",
  sessionId: "a/b",
  uuid,
  parentUuid: null,
  cwd: "/garden",
});
const dumped = (sequence: number): object => ({
  contextId: "imported",
  sequence,
  id: String(sequence).padStart(32, "0"),
  time: "2026-01-02T03:04:05.000Z",
  key: "fact",
  text: "Ferns like shade",
  metadata: { "converge-ledger/by": "planner" },
  hash: "ab".repeat(32),
  lamport: sequence,
});
const jsonLines = (...records: object[]): string[] => records.map((record) => JSON.stringify(record));

/** The lines of a file of each shape, by its name. The last line is added later. */
const firstFiles = {
  "imported-records.jsonl": jsonLines(
    { id: "a", time: 1_700_000_000 },
    { id: "a", time: 1_700_000_000 },
    { id: "b" },
  ),
  "imported-rows.csv": ["plant,litres,date", '"fern, tall",1.50,2026-01-02', "moss,2,2026-01-03"],
  "imported-messages.jsonl": jsonLines(message("user", "Hi"), message("assistant", "Hello")),
  "imported-conversations.jsonl": jsonLines(
    { title: "Ferns", messages: [message("system", "Be brief"), message("user", "Hi")] },
    { conversation_id: "imported-named", messages: [message("user", "Hi")] },
    { messages: [message("user", "Bye")] },
  ),
  "imported-transcript.jsonl": jsonLines(turn("a"), {
    ...turn("b"),
    sessionId: "c",
    isSidechain: true,
    agentId: "1",
  }),
  "imported-dump.jsonl": jsonLines(dumped(1), dumped(2)),
};

const chatGptNode = (id: string, parent: string | null, role: string): [string, object] => [
  id,
  { id, parent, message: { id, author: { role }, content: { content_type: "text", parts: [id] } } },
];
const chatGptChat = (updated: number, ...nodes: [string, object][]): object => ({
  id: "exported",
  update_time: updated,
  mapping: Object.fromEntries(nodes),
  current_node: nodes.at(-1)?.[0],
});
const [question, answer] = [chatGptNode("Hi", null, "user"), chatGptNode("Hello", "Hi", "assistant")];
const shareGptChat = (id: string): object => ({ id, conversations: [{ from: "human", value: "Hi" }] });

const chatExports = {
  "exported-chatgpt.jsonl": jsonLines(
    chatGptChat(1_700_000_000, question, answer),
    chatGptChat(1_700_000_001, question, answer, chatGptNode("Welcome", "Hi", "assistant")),
  ),
  "exported-sharegpt.jsonl": jsonLines(shareGptChat("shared-1"), shareGptChat("shared-2")),
};

type Files = Readonly<Record<string, readonly string[]>>;

async function importFiles(
  { executable, url }: Setup,
  { isGrown, files = firstFiles, flags = [] }: { isGrown: boolean; files?: Files; flags?: readonly string[] },
): Promise<void> {
  using folder = temporaryDirectory();
  for (const [name, lines] of Object.entries(files)) {
    const path = `${folder.path}/${name}`;
    await Bun.write(path, `${(isGrown ? lines : lines.slice(0, -1)).join("\n")}\n`);
    await outputOf([executable, "import", path, "--source", name, "--url", url, ...flags]);
  }
}

export const importedFiles: Scenario = {
  since: "0.3.0",
  write: (setup) => importFiles(setup, { isGrown: false }),
  read: ({ client }) =>
    Promise.all(
      ["imported", "chats/imported", "claude/-garden/"].map((prefix) => storedEntries(client, prefix)),
    ),
  retry: (setup) => importFiles(setup, { isGrown: false }),
  resume: (setup) => importFiles(setup, { isGrown: true }),
};

const exported = { files: chatExports, flags: ["--prefix", "exported/"] };

export const importedChats: Scenario = {
  since: "0.4.0",
  write: (setup) => importFiles(setup, { ...exported, isGrown: false }),
  read: ({ client }) => storedEntries(client, "exported/"),
  retry: (setup) => importFiles(setup, { ...exported, isGrown: false }),
  resume: (setup) => importFiles(setup, { ...exported, isGrown: true }),
};
