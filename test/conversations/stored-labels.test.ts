/** The labels of stored turns, and of turns that are stored and traced. */

import { describe, expect, test } from "bun:test";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { readConversation } from "../../src/readers/read-conversation.ts";
import { ReadProgress } from "../../src/readers/read-progress.ts";
import { abridgersOf } from "../../src/readers/abridgement.ts";
import { type Step, stepsOf } from "../../src/readers/steps.ts";
import { joinedChat, readHalves, stepsOfHalves } from "../../src/readers/twins/chat.ts";
import { joinedSteps } from "../../src/readers/twins/step-pairs.ts";
import { loadRecording, recordingFiles } from "../recordings/recordings.ts";
import { portOf } from "./contexts-port.ts";
import { entriesOf, type Line } from "./stored-lines.ts";

type Contexts = ReadonlyMap<string, readonly Entry[]>;
type Fields = Record<string, unknown>;

const distinctLabels = (steps: readonly Pick<Step, "labels">[]): string[] => [
  ...new Set(steps.map(({ labels = [] }) => labels.join(" "))),
];

async function stepsIn(contexts: Contexts, id: string, progress?: ReadProgress): Promise<Step[]> {
  return stepsOf(
    (await readConversation(portOf(contexts), id, progress && { progress })) ?? {
      source: "plain",
      messages: [],
    },
  );
}

/** Changes the JSON of the entries whose key matches. */
function edited(contexts: Contexts, key: RegExp, edit: (json: Fields) => void): Contexts {
  const editedEntry = (entry: Entry): Entry => {
    if (!key.test(entry.key)) return entry;
    const json = JSON.parse(new TextDecoder().decode(entry.payload)) as Fields;
    for (const each of [json].flat()) edit(each);
    return { ...entry, payload: new TextEncoder().encode(JSON.stringify(json)) };
  };
  return new Map(Array.from(contexts, ([id, entries]) => [id, entries.map(editedEntry)]));
}

const adding = (name: string, members: Fields) => (json: Fields) => {
  json[name] = { ...(json[name] as Fields), ...members };
};

test("the frameworks' own keys in the recordings give no labels", async () => {
  const found = new Set<string>();
  // Open WebUI is an application, and gives its runs metadata of its own.
  for (const file of recordingFiles().filter(({ name }) => !name.startsWith("open-webui"))) {
    const { head, contexts } = loadRecording(file);
    for (const { labels = [] } of await stepsIn(contexts, head.context))
      for (const label of labels) found.add(label.replace(/=.*/, ""));
  }
  expect(found).toEqual(new Set(["environment", "release"]));
});

test.each([
  ["ferry", "claude", "release=2.1.358"],
  ["ferry", "codex", "release=0.177.3"],
  ["ferry", "claude-otel+traces", "release=2.1.358"],
  ["ferry", "codex-otel", "environment=dev release=0.177.4"],
])("each step of %s %s has the version of its program", async (scenario, name, labels) => {
  const { head, contexts } = loadRecording({ scenario, name });
  expect(distinctLabels(await stepsIn(contexts, head.context))).toEqual([labels]);
});

test.each([
  ["orders", "langgraph+langfuse", /^span$/, "attributes"],
  ["chat", "langgraph-python", /^checkpoint:/, "metadata"],
  ["chat", "adk-python", /^events?$/, "custom_metadata"],
  ["nursery", "pydantic-ai", /^record$/, "metadata"],
  ["nursery", "pydantic-ai-steps", /^run$/, "metadata"],
])(
  "each step of %s %s has the application's metadata, also if abridged",
  async (scenario, name, key, member) => {
    const metadata = { env: "qa", plan: "pro", api_key: "x" };
    const { head, contexts } = loadRecording({ scenario, name });
    const labelled = edited(
      contexts,
      key,
      adding(member, member === "attributes" ? { metadata: JSON.stringify(metadata) } : metadata),
    );
    const abridging = new ReadProgress(abridgersOf.brief());
    const beginning = new Map(
      Array.from(labelled, ([id, all]) => [id, all.slice(0, Math.ceil(all.length / 2))]),
    );
    await stepsIn(beginning, head.context, abridging);
    for (const progress of [undefined, abridging])
      expect(distinctLabels(await stepsIn(labelled, head.context, progress))).toEqual([
        "environment=qa plan=pro",
      ]);
  },
);

describe("plain messages", () => {
  const said = (role: string, content: string, more: Fields = {}): Fields => ({ role, content, ...more });
  const labelsOf = async (...lines: Line[]): Promise<string[]> =>
    (await stepsIn(new Map([["chat", entriesOf(lines)]]), "chat")).map(({ labels = [] }) => labels.join(" "));

  const [one, yes, two] = [said("user", "One"), said("assistant", "Yes"), said("user", "Two")];
  const under = (prompt: string, json: Fields): Fields => ({ ...json, labels: { prompt } });
  const [oldRules, newRules] = [said("system", "Be kind."), said("system", "Be brief.")];

  test.each<[string, Fields[]]>([
    ["instructions", [under("1", oldRules), one, yes, under("2", newRules), two]],
    ["a request", [under("1", { messages: [one] }), under("2", { messages: [one, yes, two] })]],
    [
      "a request with new instructions",
      [under("1", { messages: [oldRules, one] }), yes, under("2", { messages: [newRules, one, yes, two] })],
    ],
  ])("do not give the labels of %s to the turn before", async (_, all) => {
    const lines = all.map((json) => ({ key: "message", json }));
    expect(await labelsOf(...lines)).toEqual(["prompt=1", "prompt=1", "prompt=2"]);
  });

  test("keep the labels of two users apart, if their turns overlap", async () => {
    const lines = [one, two, yes, said("assistant", "No")].map((json, at) => ({
      key: "message",
      json: under(`${at % 2}`, { ...json, user_id: `${at % 2}` }),
    }));
    expect(await labelsOf(...lines)).toEqual(["prompt=0", "prompt=1", "prompt=0", "prompt=1"]);
  });

  test("have the labels of any message or entry of their turn", async () => {
    expect(
      await labelsOf(
        { key: "user", json: said("user", "One"), metadata: { release: "1.4", id: "m1" } },
        { key: "assistant", json: said("assistant", "Yes", { tags: ["beta"], metadata: { plan: "pro" } }) },
        { key: "user", json: said("user", "Two", { labels: ["release=1.5"] }) },
        { key: "assistant", json: said("assistant", "No") },
        { key: "user", json: said("user", "Three") },
      ),
    ).toEqual([
      "plan=pro release=1.4 tag=beta",
      "plan=pro release=1.4 tag=beta",
      "release=1.5",
      "release=1.5",
      "",
    ]);
  });

  test("keep their labels when a later request repeats them", async () => {
    const first = [said("user", "One"), said("assistant", "Yes")];
    const second = [...first, said("user", "Two"), said("assistant", "No", { labels: { prompt: "v2" } })];
    expect(
      await labelsOf(
        { key: "call", json: { messages: first, metadata: { release: "1.4" } } },
        { key: "call", json: { messages: second, metadata: { release: "1.5" } } },
      ),
    ).toEqual(["release=1.4", "release=1.4", "prompt=v2 release=1.5", "prompt=v2 release=1.5"]);
  });

  test("have those of the record of their imported chat", async () => {
    expect(
      await labelsOf(
        { key: "conversation", json: { id: "c", tags: ["gold"] } },
        { key: "user", json: said("user", "One") },
      ),
    ).toEqual(["tag=gold"]);
  });
});

describe.each(recordingFiles("twins"))("stored and traced: $name", (file) => {
  const { head, contexts } = loadRecording(file);
  const traced = edited(contexts, /^span$/, (span) =>
    adding("attributes", { "service.version": "1.5" })(span["resource"] as Fields),
  );
  const metadata = { labels: JSON.stringify(["plan=pro", "release=stored"]) };
  const stored = traced
    .get(head.context)
    ?.map((entry) => ({ ...entry, metadata: { ...entry.metadata, ...metadata } }));

  test("each step has the labels of both halves", async () => {
    const both = new Map(traced).set(head.context, stored ?? []);
    const halves = await readHalves(portOf(both), [head.context, "otel/shop/chat-7"], {});
    // Pydantic AI stores nothing of a turn that fails.
    const expected = ["plan=pro release=1.5", ...(file.name === "pydantic-ai" ? ["release=1.5"] : [])];
    expect(distinctLabels(joinedSteps(stepsOfHalves(halves)))).toEqual(expected);
    expect(distinctLabels(stepsOf(joinedChat(halves) ?? { source: "plain", messages: [] }))).toEqual(
      expected,
    );
  });
});
