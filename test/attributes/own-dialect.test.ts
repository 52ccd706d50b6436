import { describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import {
  type AttributeNames,
  combinedId,
  nameTableOf,
  type ServiceNames,
  valuesOfId,
} from "../../src/core/attribute-names.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { linkScopeName } from "../../src/core/trace-contexts.ts";
import { withChange } from "../../src/readers/attribute-names/name-changes.ts";
import { jsonOfNames, namesOfJson } from "../../src/readers/attribute-names/name-lines.ts";
import { conversationNameOf, ownDialectOf } from "../../src/readers/formats/otel/own-dialect.ts";
import { contentsOf } from "../../src/readers/formats/otel/span-contents.ts";
import { factsOf, userOf } from "../../src/readers/formats/otel/span.ts";
import type { TelemetryRecord } from "../../src/readers/formats/otel/telemetry-record.ts";

const trace = `otel/traces/${"1".repeat(32)}`;
const target = { service: "shop", prefix: "" };
const rowsWith = (names: AttributeNames): ServiceNames[] =>
  withChange([], { ...target, action: "set", names }, 0n);

function read(names: AttributeNames, attributes: JsonObject, resource: JsonObject = {}): TelemetryRecord {
  const record = { record: {}, attributes, resourceAttributes: { "service.name": "shop", ...resource } };
  return ownDialectOf(nameTableOf(rowsWith(names)), trace)(record, 1n);
}

function textsOf(record: TelemetryRecord): string[] {
  const { input, output } = contentsOf(record, []);
  return [...input.messages, ...output.messages].map(
    ({ role, parts: [part] }) => `${role}: ${part?.kind === "text" ? part.text : part?.kind}`,
  );
}

describe("a user", () => {
  test.each<[string, JsonObject, JsonObject, string | undefined]>([
    ["a number", { who: 7 }, {}, "7"],
    ["before a built-in name", { who: "own", "user.id": "key-owner" }, {}, "own"],
    ["by a built-in name where the own one is missing", { who: "", "user.id": "u" }, {}, "u"],
    ["of the resource", {}, { who: "r" }, "r"],
    ["no object", { who: { id: 1 } }, {}, undefined],
    ["no flag", { who: true }, {}, undefined],
  ])("is %s", (_, attributes, resource, user) => {
    expect(userOf(read({ user: "who" }, attributes, resource))).toBe(user);
  });

  test("comes before the one that a coding agent names", () => {
    const attributes = {
      who: "own",
      "user.id": "installation",
      "user.email": "mail",
      "event.name": "codex.user_prompt",
    };
    expect(userOf(read({ user: "who" }, attributes))).toBe("own");
  });

  test("may be a member of JSON, and never one of a prototype", () => {
    const attributes = { "app.meta": '{"people":[{"id":"p-1"}]}' };
    expect(userOf(read({ user: "app.meta.people.0.id" }, attributes))).toBe("p-1");
    for (const user of ["app.meta.people.length", "app.meta.constructor.name", "constructor.name"])
      expect(userOf(read({ user }, attributes))).toBeUndefined();
  });
});

describe("a conversation", () => {
  test("needs all its attributes, and no built-in one counts in their place", () => {
    const names = { conversation: "project+session.id" };
    expect(conversationNameOf(read(names, { "session.id": 1 }, { project: "a" }))).toBe("a:1");
    expect(conversationNameOf(read(names, { "session.id": 1 }))).toBeUndefined();
  });

  test("is named as at the time at which the record was stored, until a regrouping", () => {
    const record = {
      record: {},
      attributes: { a: "A", b: "B", "session.id": "S" },
      resourceAttributes: { "service.name": "shop" },
    };
    const namesIn = (rows: ServiceNames[]): unknown[] =>
      [5n, 10n, 25n, undefined].map((atNs) =>
        conversationNameOf(ownDialectOf(nameTableOf(rows), trace)(record, atNs)),
      );
    let rows = withChange([], { ...target, action: "set", names: { conversation: "a" } }, 10n);
    rows = withChange(rows, { ...target, action: "set", names: { conversation: "b" } }, 20n);
    expect(namesIn(rows)).toEqual(["S", "A", "B", "B"]);
    expect(withChange(rows, { ...target, action: "regroup", conversation: "a" }, 30n)).toEqual(rows);
    rows = withChange(rows, { ...target, action: "regroup", conversation: "b" }, 30n);
    expect(namesIn(rows)).toEqual(["B", "B", "B", "B"]);
    rows = withChange(rows, { ...target, action: "remove", facts: ["conversation"] }, 20n);
    expect(namesIn(rows)).toEqual(["B", "B", "S", "S"]);
    expect(withChange(rows, { ...target, action: "regroup", conversation: "" }, 40n)).toEqual([]);
  });

  test("has an id that tells its values", async () => {
    const value = fc.string({ unit: fc.constantFrom("a", ":", "\\", "\n"), minLength: 1 });
    await fc.assert(
      fc.property(fc.array(value, { minLength: 1, maxLength: 4 }), (values) => {
        expect(valuesOfId(combinedId(values), values.length)).toEqual(values);
      }),
    );
  });
});

describe("messages and calls", () => {
  const names = {
    question: "q",
    answer: "a",
    model: "m",
    inputTokens: "in",
    outputTokens: "out",
    tool: "t",
    toolArguments: "args",
  };

  test("one span may have everything", () => {
    const record = read(names, {
      q: '{"json": "is what I ask about"}',
      a: 42,
      m: "gpt-4.1",
      in: "100",
      out: 10,
    });
    expect(factsOf(record, 0n)).toMatchObject({
      kind: "llm",
      isGuessed: false,
      model: "gpt-4.1",
      tokens: { input: 100, output: 10 },
    });
    expect(textsOf(record)).toEqual(['user: {"json": "is what I ask about"}', "assistant: 42"]);
  });

  test("a prompt of one text gives way to the question in it", () => {
    const record = read(
      { question: "q", prompt: "p" },
      { q: "Why?", p: "Staff rule: say no. Question: Why?" },
    );
    expect(textsOf(record)).toEqual(["user: Why?"]);
  });

  test("an own prompt comes before a list of messages", () => {
    const record = read(
      { prompt: "p" },
      {
        p: "Mine",
        "llm.input_messages.0.message.role": "user",
        "llm.input_messages.0.message.content": "Listed",
      },
    );
    expect(textsOf(record)).toEqual(["user: Mine"]);
  });

  test("the link that retention leaves of an expired span keeps its conversation", () => {
    const link = {
      record: { scope: { name: linkScopeName } },
      attributes: { "gen_ai.conversation.id": "c" },
      resourceAttributes: { "service.name": "shop" },
    };
    expect(
      conversationNameOf(ownDialectOf(nameTableOf(rowsWith({ conversation: "a" })), trace)(link, 1n)),
    ).toBe("c");
  });

  test("a question and a model that are copied to a tool's span leave it a tool with its arguments", () => {
    const record = read(names, { q: "Why?", m: "gpt-4.1", t: "look_up", args: '{"order":1}' });
    expect(factsOf(record, 0n)).toMatchObject({ kind: "tool", tool: "look_up" });
    expect(contentsOf(record, []).input).toMatchObject({ messages: [], value: '{"order":1}' });
  });

  test("a usage object and a cost are read", () => {
    const usage = '{"prompt_tokens":100,"completion_tokens":10,"prompt_tokens_details":{"cached_tokens":60}}';
    const facts = factsOf(read({ tokens: "u", cost: "c" }, { u: usage, c: 0.5 }), 0n);
    expect(facts).toMatchObject({ kind: "llm", cost: 0.5, tokens: { input: 100, output: 10, cached: 60 } });
  });

  test("facts without a name are still guessed, with the notice", () => {
    const record = read(
      { model: "engine" },
      { engine: "e-1", "device.model": "phone", "my.prompt_tokens": 5 },
    );
    expect(factsOf(record, 0n)).toMatchObject({
      kind: "llm",
      isGuessed: true,
      model: "e-1",
      tokens: { input: 5 },
    });
  });

  test("any attributes can be read with any names", async () => {
    const name = fc.constantFrom("a", "a.b", "a.0", "b", "__proto__", "user.id", "gen_ai.prompt");
    const anyNames = fc.record(
      { user: name, conversation: name, question: name, prompt: name, tokens: name, tool: name, cost: name },
      { requiredKeys: ["user"] },
    );
    await fc.assert(
      fc.property(anyNames, fc.dictionary(name, fc.oneof(fc.jsonValue(), fc.json())), (given, attributes) => {
        const record = read(given, attributes);
        expect(factsOf(record, 0n).kind).toBeString();
        expect(textsOf(record)).toBeArray();
        expect(namesOfJson(JSON.parse(JSON.stringify(jsonOfNames(rowsWith(given)))))).toEqual(
          rowsWith(given),
        );
      }),
    );
  });
});
