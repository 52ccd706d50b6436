import { afterAll, beforeEach, describe, expect, test } from "bun:test";
import * as fc from "fast-check";
import { resolveConfig } from "../../../src/system/config.ts";
import { quantized } from "../../../src/core/vector.ts";
import { parseEmbeddings } from "../../../src/indexes/search/meaning/model-answers.ts";
import { ModelEndpoint } from "../../../src/indexes/search/meaning/model-endpoint.ts";
import { type EmbeddedEntry, EntryEmbedder } from "../../../src/indexes/search/meaning/entry-embedder.ts";
import { ProbedEndpoint } from "../../../src/indexes/search/meaning/probed-endpoint.ts";
import { QuestionEmbedder } from "../../../src/indexes/search/meaning/question-embedder.ts";
import { retryDelayMs } from "../../../src/indexes/search/meaning/retry-delay.ts";
import { LedgerClock } from "../../support/ledger-clock.ts";
import { hasher } from "../../support/ledger-world.ts";
import { until } from "../../support/until.ts";
import { sourceEntry } from "../segments/stored-segments.ts";
import { startMockEndpoint } from "./mock-endpoint.ts";

const mock = startMockEndpoint();
afterAll(() => mock[Symbol.dispose]());
beforeEach(() => {
  mock.intercept = () => undefined;
  mock.inputs.length = 0;
});

const clock = new LedgerClock();
const never = new AbortController().signal;
const endpointParts = { url: mock.url, model: "topics", key: () => "sk-secret", clock };
const endpoint = new ModelEndpoint(endpointParts);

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
    await expect(endpoint.embed(["dog"], never)).rejects.toMatchObject({
      message: `the embedding endpoint ${why}`,
    });
    expect(mock.inputs).toEqual(["dog"]);
  });

  test("gets the key in the named header, and must answer with the dimensions that it is asked for", async () => {
    const seen: unknown[] = [];
    mock.intercept = (_, { headers, dimensions }) =>
      void seen.push(headers.get("api-key"), headers.get("authorization"), dimensions);
    const ask = (dimensions: number): Promise<unknown> =>
      new ModelEndpoint({ ...endpointParts, keyHeader: "api-key", dimensions }).embed(["dog"], never);
    await ask(4);
    expect(seen).toEqual(["sk-secret", null, 4]);
    await expect(ask(256)).rejects.toThrow("4 dimensions, not 256 (check --embed-dimensions)");
  });

  const nowMs = Date.UTC(2026, 0, 1);
  test.each<[Record<string, string>, number | undefined]>([
    [{ "retry-after": "7" }, 7000],
    [{ "retry-after": "1.5" }, 1500],
    [{ "retry-after": "0" }, 1000],
    [{ "retry-after": "86400" }, 3_600_000],
    [{ "retry-after": "-1" }, undefined],
    [{ "retry-after": "Thu, 01 Jan 2026 00:00:30 GMT" }, 30_000],
    [{ "retry-after": "Thu Jan  1 00:00:30 2026" }, 30_000],
    [{ "retry-after": "Thu, 01 Jan 2026 05:00:30 GMT", date: "Thu, 01 Jan 2026 05:00:10 GMT" }, 20_000],
    [{ "retry-after": "3", "retry-after-ms": "2500" }, 2500],
    [{ "x-ms-retry-after-ms": "2500" }, 2500],
    [{ "x-ratelimit-reset-tokens": "1m2.5s", "x-ratelimit-reset-requests": "8h" }, 62_500],
    [
      {
        "x-ratelimit-reset-tokens": "20ms",
        "x-ratelimit-reset-requests": "9s",
        "x-ratelimit-remaining-requests": "0",
      },
      9000,
    ],
    [{ "ratelimit-reset": "12" }, 12_000],
    [{ "x-ratelimit-reset": `${nowMs / 1000 + 12}` }, 12_000],
    [{ "x-ratelimit-reset": `${nowMs + 12_000}` }, 12_000],
  ])("asks with %j for a wait of %p ms", (headers, delayMs) => {
    expect(retryDelayMs(429, new Headers(headers), nowMs)).toBe(delayMs);
  });

  test("gets a wait within the bounds, or none, whatever its header says", async () => {
    const text = fc.oneof(fc.string(), fc.stringMatching(/^[\d.:msh -]{1,30}$/));
    const bounded = fc.property(text, (value) => {
      expect(retryDelayMs(429, new Headers({ "retry-after": value }), nowMs) ?? 1000).toBeWithin(
        1000,
        3_600_001,
      );
    });
    await fc.assert(bounded, { seed: 7, numRuns: 300 });
  });

  test("answers are read by their indexes, and no other text is taken for one", async () => {
    const floats = fc.array(fc.double({ noNaN: true, noDefaultInfinity: true }), { minLength: 1 });
    const ordered = fc.property(fc.array(floats, { minLength: 1 }), (embeddings) => {
      const data = embeddings.map((embedding, index) => ({ index, embedding })).toReversed();
      const text = JSON.stringify({ data });
      expect(parseEmbeddings(text, "m", data.length)).toEqual(embeddings.map((each) => quantized("m", each)));
      expect(parseEmbeddings(text, "m", data.length + 1)).toBeUndefined();
      expect(parseEmbeddings(text.slice(0, -1), "m", data.length)).toBeUndefined();
    });
    await fc.assert(ordered, { seed: 7, numRuns: 50 });
    const foreign = fc.property(fc.jsonValue(), (item) => {
      expect(parseEmbeddings(JSON.stringify({ data: [item] }), "m", 1)).toBeUndefined();
    });
    await fc.assert(foreign, { seed: 7, numRuns: 50 });
    for (const data of [[{ embedding: [null] }], [{ embedding: [] }], [{ index: 1, embedding: [1] }]])
      expect(parseEmbeddings(JSON.stringify({ data }), "m", 1)).toBeUndefined();
  });
});

describe("entries", () => {
  const newEmbedder = (): EntryEmbedder =>
    new EntryEmbedder({ endpoint: new ProbedEndpoint(endpoint, clock), clock, hasher });

  function embedded(embedder: EntryEmbedder, texts: readonly string[]): Promise<readonly EmbeddedEntry[]> {
    const entries = texts.map((text, at) => ({ ...sourceEntry("c", at + 1, 1, text), sequence: at + 1 }));
    return embedder.embed(entries, never);
  }

  test("a refused text blocks no other, a long one is shortened, and equal ones are sent once", async () => {
    mock.intercept = (inputs) =>
      inputs.some((text) => text === "poison" || text.length > 300)
        ? new Response("", { status: 400 })
        : undefined;
    const embedder = newEmbedder();
    const entries = await embedded(embedder, ["dog", "poison", "rain ".repeat(900), "", "dog"]);
    expect(entries.map(({ sequence, vector }) => [sequence, vector.values.indexOf(127)])).toEqual([
      [1, 0],
      [3, 2],
      [5, 0],
    ]);
    expect(embedder.refusedEntries).toBe(1);
    expect(mock.inputs.slice(0, 3).map(({ length }) => length)).toEqual([3, 6, 1000]);
  });

  test.each([400, 429, 500])("an endpoint that answers %d to every text loses no entry", async (status) => {
    mock.intercept = () => new Response("", { status });
    const embedder = newEmbedder();
    await expect(embedded(embedder, ["dog", "rain"])).rejects.toThrow(`status ${status}`);
    expect(embedder.refusedEntries).toBe(0);
  });
});

describe("a question", () => {
  const scope = [{ id: "users/", isPrefix: true }];

  const newQuestions = (stopping = never): QuestionEmbedder =>
    new QuestionEmbedder({
      endpoint: new ProbedEndpoint(endpoint, clock),
      patterns: ["users/7/*"],
      clock,
      stopping,
    });
  const gaps = ["the search was by words alone: the embedding endpoint has not answered within 2000 ms"];

  /** Holds requests until `wake` is called, and returns their signals. */
  function sleepingModel(): { readonly held: AbortSignal[]; wake(): void } {
    const loaded = Promise.withResolvers<undefined>();
    const held: AbortSignal[] = [];
    mock.intercept = (_, { signal }) => {
      held.push(signal);
      return loaded.promise;
    };
    return { held, wake: () => loaded.resolve(undefined) };
  }

  test("has a gap after a timeout, the next ones do not wait, and its request wakes the model", async () => {
    const questions = newQuestions();
    const model = sleepingModel();
    const first = questions.embed("first", scope, never);
    await until("the request has arrived", () => model.held.length === 1);
    await clock.advance(2000);
    expect(await first).toEqual({ vector: undefined, gaps });
    expect(await questions.embed("second", scope, never)).toEqual({ vector: undefined, gaps });
    model.wake();
    await until(
      "a question is embedded",
      async () => (await questions.embed("third", scope, never)).gaps.length === 0,
    );
    expect(mock.inputs).toEqual(["first", "third"]);
  });

  test.each(["their time is up", "the server stops"])(
    "leaves at most eight requests behind, until %s",
    async (end) => {
      const [stopping, caller] = [new AbortController(), new AbortController()];
      const questions = newQuestions(stopping.signal);
      const { held } = sleepingModel();
      const asked = Promise.allSettled(
        Array.from({ length: 11 }, () => questions.embed("dog", scope, caller.signal)),
      );
      await until("all have arrived", () => held.length === 11);
      caller.abort();
      await asked;
      const open = (): number => held.filter(({ aborted }) => !aborted).length;
      await until("three are ended", () => open() === 8);
      if (end === "the server stops") stopping.abort();
      else await clock.advance(120_000);
      await until("all are ended", () => open() === 0);
    },
  );

  test("is not sent during the wait that the endpoint has named", async () => {
    const questions = newQuestions();
    mock.intercept = () => new Response("", { status: 429, headers: { "retry-after": "20" } });
    for (const text of ["first", "second", "third"]) {
      await questions.embed(text, scope, never);
      await clock.advance(10_000);
    }
    expect(mock.inputs).toEqual(["first", "third"]);
  });

  test("that is refused costs other questions nothing", async () => {
    const questions = newQuestions();
    mock.intercept = ([text]) => (text === "poison" ? new Response("", { status: 400 }) : undefined);
    expect((await questions.embed("poison", scope, never)).gaps).toHaveLength(1);
    expect((await questions.embed("dog", scope, never)).gaps).toEqual([]);
  });
});

test.each([
  [{ embed: ["*"] }, "--embed needs --embed-url"],
  [{ embedUrl: "http://127.0.0.1:1/e", embedModel: "m" }, "--embed-url needs --embed;"],
  [{ embedUrl: "http://127.0.0.1:1/e", embed: ["*"] }, "--embed-url needs --embed-model"],
  [{ embedDimensions: "256" }, "--embed-dimensions needs --embed-url"],
  [{ embedDimensions: "5000" }, "from 1 to 4096"],
  [{ embedKeyHeader: "api-key" }, "--embed-key-header needs --embed-key-file"],
  [{ embedKeyHeader: "api key" }, "write only the name of the header"],
  [{ embedUrl: "http://me:secret@127.0.0.1:1/e?key=secret" }, '"http://***@127.0.0.1:1/e?***"'],
])("the settings %j are refused", (flags, message) =>
  expect(() => resolveConfig("server", { flags, env: {} })).toThrow(message),
);
