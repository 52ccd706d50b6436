import { afterAll, beforeEach, describe, expect, test } from "bun:test";
import fc from "fast-check";
import { resolveConfig } from "../../../src/config.ts";
import type { Clock } from "../../../src/core/ports.ts";
import { quantized } from "../../../src/core/vector.ts";
import { parseEmbeddings } from "../../../src/search/meaning/embedding-answer.ts";
import { EmbeddingEndpoint } from "../../../src/search/meaning/embedding-endpoint.ts";
import { type EmbeddedEntry, EntryEmbedder } from "../../../src/search/meaning/entry-embedder.ts";
import { QuestionEmbedder } from "../../../src/search/meaning/question-embedder.ts";
import { sourceEntry } from "../segments/stored-segments.ts";
import { startMockEndpoint } from "./mock-endpoint.ts";

const mock = startMockEndpoint();
afterAll(() => mock[Symbol.dispose]());
beforeEach(() => {
  mock.intercept = () => undefined;
  mock.inputs.length = 0;
});

let nowMs = 0;
let ringTimeout = (): void => {};
const clock: Clock = {
  nowNs: () => 0n,
  monotonicMs: () => nowMs,
  yield: async () => {},
  after(_, ring) {
    ringTimeout = ring;
    return () => {};
  },
};
const never = new AbortController().signal;
const endpoint = new EmbeddingEndpoint({ url: mock.url, model: "topics", key: () => "sk-secret", clock });

describe("the endpoint", () => {
  test.each([
    [
      () => new Response("wrong key sk-secret", { status: 401 }),
      "has answered with status 401 (check --embed-key-file)",
    ],
    [
      () => Response.redirect(mock.url, 307),
      "has answered with status 307 (redirects are not followed: check --embed-url)",
    ],
    [() => new Response("x".repeat(200_000)), "has answered with more than 196608 bytes"],
    [
      () => new Response("<html>"),
      "has not answered with one embedding of at most 4096 numbers for each input",
    ],
  ])("fails without a word of its answer: %#", async (answer, why) => {
    mock.intercept = answer;
    await expect(endpoint.embed(["dog"], 1, never)).rejects.toMatchObject({
      message: `the embedding endpoint ${why}`,
    });
    expect(mock.inputs).toEqual(["dog"]);
  });

  test("answers are read by their indexes, and no other text is taken for one", () => {
    const floats = fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }), { minLength: 1 });
    const ordered = fc.property(fc.array(floats, { minLength: 1 }), (embeddings) => {
      const data = embeddings.map((embedding, index) => ({ index, embedding })).toReversed();
      const text = JSON.stringify({ data });
      expect(parseEmbeddings(text, "m", data.length)).toEqual(embeddings.map((each) => quantized("m", each)));
      expect(parseEmbeddings(text, "m", data.length + 1)).toBeUndefined();
      expect(parseEmbeddings(text.slice(0, -1), "m", data.length)).toBeUndefined();
    });
    fc.assert(ordered, { seed: 7, numRuns: 50 });
    const foreign = fc.property(fc.jsonValue(), (item) => {
      expect(parseEmbeddings(JSON.stringify({ data: [item] }), "m", 1)).toBeUndefined();
    });
    fc.assert(foreign, { seed: 7, numRuns: 50 });
    for (const data of [[{ embedding: [null] }], [{ embedding: [] }], [{ index: 1, embedding: [1] }]])
      expect(parseEmbeddings(JSON.stringify({ data }), "m", 1)).toBeUndefined();
  });
});

describe("entries", () => {
  function embedded(embedder: EntryEmbedder, texts: readonly string[]): Promise<readonly EmbeddedEntry[]> {
    const entries = texts.map((text, at) => ({ ...sourceEntry("c", at + 1, 1, text), sequence: at + 1 }));
    return embedder.embed(entries, never);
  }

  test("a refused text blocks no other, a long one is shortened, and equal ones are sent once", async () => {
    mock.intercept = (inputs) =>
      inputs.some((text) => text === "poison" || text.length > 300)
        ? new Response("", { status: 400 })
        : undefined;
    const embedder = new EntryEmbedder({ endpoint, clock });
    const entries = await embedded(embedder, ["dog", "poison", "rain ".repeat(900), "", "dog"]);
    expect(entries.map(({ sequence, vector }) => [sequence, vector.values.indexOf(127)])).toEqual([
      [1, 0],
      [5, 0],
      [3, 2],
    ]);
    expect(embedder.refusedEntries).toBe(1);
    expect(mock.inputs.slice(0, 3).map(({ length }) => length)).toEqual([3, 6, 2000]);
  });

  test.each([400, 429, 500])("an endpoint that answers %d to every text loses no entry", async (status) => {
    mock.intercept = () => new Response("", { status });
    const embedder = new EntryEmbedder({ endpoint, clock });
    await expect(embedded(embedder, ["dog", "rain"])).rejects.toThrow(`status ${status}`);
    expect(embedder.refusedEntries).toBe(0);
  });
});

describe("a question", () => {
  const scope = [{ id: "users/", isPrefix: true }];

  test("has a gap after a timeout, and the next ones do not wait", async () => {
    const questions = new QuestionEmbedder({ endpoint, patterns: ["users/7/*"], clock });
    mock.intercept = () => {
      ringTimeout();
      return new Promise(() => {});
    };
    const gaps = ["the search was by words alone: the embedding endpoint has not answered within 2000 ms"];
    expect(await questions.embed("first", scope, never)).toEqual({ vector: undefined, gaps });
    mock.intercept = () => undefined;
    expect(await questions.embed("second", scope, never)).toEqual({ vector: undefined, gaps });
    nowMs += 5000;
    expect((await questions.embed("third", scope, never)).gaps).toEqual([]);
    expect(mock.inputs).toEqual(["first", "third"]);
  });

  test("that is refused costs other questions nothing", async () => {
    const questions = new QuestionEmbedder({ endpoint, patterns: ["*"], clock });
    mock.intercept = ([text]) => (text === "poison" ? new Response("", { status: 400 }) : undefined);
    expect((await questions.embed("poison", scope, never)).gaps).toHaveLength(1);
    expect((await questions.embed("dog", scope, never)).gaps).toEqual([]);
  });
});

test.each([
  [{ embed: ["*"] }, "--embed needs --embed-url"],
  [{ embedUrl: "http://127.0.0.1:1/e", embedModel: "m" }, "--embed-url needs --embed;"],
  [{ embedUrl: "http://127.0.0.1:1/e", embed: ["*"] }, "--embed-url needs --embed-model"],
  [{ embedUrl: "http://me:secret@127.0.0.1:1/e?key=secret" }, '"http://***@127.0.0.1:1/e?***"'],
])("the settings %j are refused", (flags, message) =>
  expect(() => resolveConfig("server", { flags, env: {} })).toThrow(message),
);
