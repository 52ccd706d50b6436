/** The index of embeddings and its job, on a fake clock and with a provider in memory. */

import { describe, expect, test } from "bun:test";
import { quantized, type Vector } from "../../../src/core/vector.ts";
import { IndexJob } from "../../../src/indexes/derived/index-job.ts";
import { EndpointError } from "../../../src/indexes/search/meaning/model-endpoint.ts";
import { embeddingsBuilder, withEmbeddings } from "../../../src/indexes/search/meaning/embedding-index.ts";
import { type EmbeddedEntry, EntryEmbedder } from "../../../src/indexes/search/meaning/entry-embedder.ts";
import { ModelCheck } from "../../../src/indexes/search/meaning/model-check.ts";
import { ProbedEndpoint, probeText } from "../../../src/indexes/search/meaning/probed-endpoint.ts";
import { QuestionEmbedder } from "../../../src/indexes/search/meaning/question-embedder.ts";
import type { EntryIndex } from "../../../src/indexes/search/index-port.ts";
import {
  everything,
  type IndexServer,
  IndexWorld,
  never,
  queryOf,
  type ServerOptions,
} from "../../derived/index-world.ts";
import { erase } from "../../erasure/erasing.ts";
import { append, hasher, ledgerWorld } from "../../support/ledger-world.ts";
import { mockEmbedding } from "./mock-endpoint.ts";

class Provider {
  /** The texts that it has embedded, but for the probe. */
  readonly paid: string[] = [];
  model: (text: string) => number[] = mockEmbedding;
  refusal: (texts: readonly string[]) => EndpointError | undefined = () => undefined;

  async embed(texts: readonly string[]): Promise<Vector[]> {
    const refusal = this.refusal(texts);
    if (refusal !== undefined) throw refusal;
    this.paid.push(...texts.filter((text) => text !== probeText));
    return texts.map((text) => quantized("m", this.model(text)));
  }
}

class EmbeddingServer {
  readonly base: IndexServer;
  readonly job: IndexJob<EmbeddedEntry>;
  readonly #questions: QuestionEmbedder;
  readonly #index: EntryIndex;

  constructor(world: IndexWorld, provider: Provider, options: ServerOptions = {}) {
    const { clock } = world;
    const { derived, engine, index } = (this.base = world.start(options));
    const endpoint = new ProbedEndpoint(provider, clock);
    const check = new ModelCheck(derived, engine);
    this.#questions = new QuestionEmbedder({ endpoint, patterns: ["*"], clock, stopping: never });
    const embedders = {
      model: "m",
      endpoint,
      entries: new EntryEmbedder({ endpoint, clock, hasher }),
      questions: this.#questions,
      admits: (fingerprint: Vector | undefined) => check.admits(fingerprint),
    };
    this.#index = withEmbeddings(index, index, embedders);
    this.job = new IndexJob(derived, {
      builder: embeddingsBuilder(engine, embedders),
      onChange: () => () => {},
      notices: { raise() {}, clear() {} },
      cpuMs: () => 0,
      cores: 2,
    });
  }

  async add(texts: readonly string[]): Promise<void> {
    for (const text of texts)
      await append(this.base.ledger, "c", { payload: new TextEncoder().encode(text) });
  }

  async step(): Promise<string> {
    return await this.job.step(await this.base.derived.snapshot(), never);
  }

  async catchUp(): Promise<void> {
    while (["more", "collecting"].includes(await this.step()));
  }

  async stored(): Promise<number> {
    return ((await this.base.manifest())?.segments ?? []).reduce((sum, { entries }) => sum + entries, 0);
  }

  /** Returns the sequences of the similar entries, and then the gaps. */
  async find(text: string): Promise<(number | string)[]> {
    const { vector = quantized("none", [1]) } = await this.#questions.embed(text, everything, never);
    const query = { ...queryOf(""), ranking: { kind: "vector", vector }, inEmbeddings: true } as const;
    const { candidates, gaps } = await this.#index.find(query, never);
    return [...candidates.filter(({ score }) => score > 0.5).map(({ sequence }) => sequence), ...gaps];
  }
}

const reports = (count: number, length = 100): string[] =>
  Array.from({ length: count }, (_, at) => `report ${at} `.padEnd(length, "x"));
const lengthOf = (texts: readonly string[]): number => texts.join("").length;
const limited = (waitMs?: number): EndpointError =>
  new EndpointError("has answered with status 429", "rate-limit", waitMs);

describe("a small quota", () => {
  test.each([
    { quota: "8,000 characters", room: 8000, cost: lengthOf, namesWait: true, minutesMax: 3 },
    { quota: "less than one request", room: 1000, cost: lengthOf, namesWait: true, minutesMax: 22 },
    { quota: "less than one request", room: 1000, cost: lengthOf, namesWait: false, minutesMax: 30 },
    { quota: "one request", room: 1, cost: () => 1, namesWait: true, minutesMax: 4 },
    { quota: "one request", room: 1, cost: () => 1, namesWait: false, minutesMax: 5 },
  ])(
    "of $quota a minute pays for each text once (wait named: $namesWait)",
    async ({ room, cost, namesWait, minutesMax }) => {
      const [world, provider] = [new IndexWorld(), new Provider()];
      const used = new Map<number, number>();
      const early: number[] = [];
      let closedUntilMs = 0;
      provider.refusal = (texts) => {
        const nowMs = world.clock.monotonicMs();
        const minute = Math.floor(nowMs / 60_000);
        const total = (used.get(minute) ?? 0) + cost(texts);
        if (nowMs < closedUntilMs) early.push(nowMs);
        if (total <= room) return void used.set(minute, total);
        if (namesWait) closedUntilMs = 60_000 * (minute + 1);
        return limited(namesWait ? closedUntilMs - nowMs : undefined);
      };
      const server = new EmbeddingServer(world, provider);
      await server.add(reports(100));
      const running = server.job.start();
      while ((await server.stored()) < 100 && world.clock.monotonicMs() < minutesMax * 60_000)
        await world.clock.advance(world.clock.pending === 0 ? 0 : 200);
      await running.stop();
      expect(provider.paid.toSorted()).toEqual(reports(100).toSorted());
      expect(early).toEqual([]);
    },
  );

  test("loses nothing that was received when the server restarts", async () => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    provider.refusal = () => (provider.paid.length > 40 ? limited(60_000) : undefined);
    const first = new EmbeddingServer(world, provider);
    await first.add(reports(100));
    await expect(first.catchUp()).rejects.toThrow("429");
    provider.refusal = () => undefined;
    await new EmbeddingServer(world, provider).catchUp();
    expect(provider.paid.toSorted()).toEqual(reports(100).toSorted());
  });

  test.each([1, 5])("and a limit of %i inputs keep the halves of a batch that fails", async (inputsMax) => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    let accepted = 0;
    provider.refusal = ({ length }) => {
      if (length > inputsMax) return new EndpointError("has answered with status 413", "input");
      return (accepted += 1) % 4 === 0 ? limited(1000) : undefined;
    };
    const server = new EmbeddingServer(world, provider);
    await server.add(reports(40));
    for (let tries = 0; tries < 40; tries += 1) await server.catchUp().catch(() => {});
    expect(await server.stored()).toBe(40);
    expect(provider.paid.toSorted()).toEqual(reports(40).toSorted());
  });

  test("that one text exceeds gets the beginning of that text, and others whole", async () => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    provider.refusal = (texts) => (lengthOf(texts) > 1000 ? limited(1000) : undefined);
    const server = new EmbeddingServer(world, provider);
    await server.add([...reports(1, 1500), ...reports(1, 900)]);
    for (let tries = 0; tries < 10; tries += 1) await server.catchUp().catch(() => {});
    expect(provider.paid.map(({ length }) => length)).toEqual([256, 650, 900]);
  });

  test.each([
    { quota: "characters", room: 1500, cost: lengthOf },
    { quota: "requests", room: 1, cost: () => 1 },
  ])("of $quota that is used up, and names no wait, shortens no text", async ({ room, cost }) => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    const used = new Map<number, number>();
    provider.refusal = (texts) => {
      const minute = Math.floor(world.clock.monotonicMs() / 60_000);
      const total = (used.get(minute) ?? 0) + cost(texts);
      return total <= room ? void used.set(minute, total) : limited();
    };
    const server = new EmbeddingServer(world, provider);
    const [first = "", second = ""] = reports(2, 900);
    await server.add([first]);
    await server.catchUp();
    await server.add([second]);
    const running = server.job.start();
    while ((await server.stored()) < 2) await world.clock.advance(world.clock.pending === 0 ? 0 : 500);
    await running.stop();
    expect(provider.paid.map(({ length }) => length)).toEqual([900, 900]);
  });

  test("makes no other server stand in during the wait", async () => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    const first = new EmbeddingServer(world, provider, { others: { doesUpkeep: true } });
    const second = new EmbeddingServer(world, provider, { others: { doesUpkeep: false } });
    provider.refusal = () => limited(60_000);
    await first.add(["puppy"]);
    await expect(first.catchUp()).rejects.toThrow("429");
    provider.refusal = () => undefined;
    const outcomes: string[] = [];
    for (let times = 0; times < 4; times += 1) {
      outcomes.push(await second.step());
      world.clock.wallNs += 30_000_000_000n;
      await world.clock.advance(30_000);
    }
    expect(outcomes).toEqual(["off-duty", "off-duty", "off-duty", "collecting"]);
  });
});

test("an endpoint that takes one input gets a question once", async () => {
  const [world, provider] = [new IndexWorld(), new Provider()];
  const server = new EmbeddingServer(world, provider);
  const sent: string[] = [];
  provider.refusal = (texts) => {
    sent.push(...texts);
    return texts.length > 1 ? new EndpointError("has answered with status 400", "input") : undefined;
  };
  await server.add(["puppy"]);
  await server.catchUp();
  sent.length = 0;
  expect(await server.find("dog")).toEqual([1]);
  await world.clock.advance(10_000);
  expect(await server.find("pet")).toEqual([1]);
  expect(sent).toEqual(["dog", probeText, "pet"]);
});

test.each(["stored", "waiting"])(
  "the embedding of an erased text that was %s is not kept in memory",
  async (state) => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    const server = new EmbeddingServer(world, provider);
    if (state === "waiting")
      provider.refusal = (texts) => {
        if (texts.length > 2) return new EndpointError("has answered with status 413", "input");
        return provider.paid.length > 0 ? limited(1000) : undefined;
      };
    await server.add(["puppy", "storm"]);
    await server.catchUp().catch(() => {});
    const [text = ""] = provider.paid.splice(0);
    await erase(server.base.ledger, "c", text === "puppy" ? 1 : 2);
    await server.add([text]);
    provider.refusal = () => undefined;
    await server.catchUp();
    expect(provider.paid).toContain(text);
  },
);

describe("a server without settings for embeddings", () => {
  const untold = { onlyKeeps: true, definition: { derivation: "no model", patterns: [] } };

  test("that does the upkeep of a database leaves them to one of the others", async () => {
    const [world, provider] = [new IndexWorld(), new Provider()];
    const keeper = world.start({ ...untold, others: { doesUpkeep: true } });
    const first = new EmbeddingServer(world, provider);
    await first.add(["puppy"]);
    await first.catchUp();
    await first.add(reports(70));
    const standIns = [1, 2].map(
      () => new EmbeddingServer(world, provider, { others: { doesUpkeep: false } }),
    );
    const stepAll = (): Promise<string[]> =>
      Promise.all([keeper, ...standIns].map((server) => server.step()));
    expect(await stepAll()).toEqual(["off-duty", "off-duty", "off-duty"]);
    await world.clock.advance(30_000);
    await stepAll();
    expect((await stepAll()).toSorted()).toEqual(["more", "off-duty", "off-duty"]);
    await stepAll();
    expect(await first.stored()).toBe(71);
  });

  test("drops those that a server without indexes has erased on the same database", async () => {
    const world = new IndexWorld();
    const first = new EmbeddingServer(world, new Provider());
    await first.add(["puppy", "storm"]);
    await first.catchUp();
    await erase(ledgerWorld({ store: world.store }).ledger, "c", 1);
    expect(await first.stored()).toBe(2);
    await world.start({ ...untold, others: { doesUpkeep: true } }).catchUp();
    expect(await first.stored()).toBe(1);
  });

  test("drops those of a replica that it has given away", async () => {
    const world = new IndexWorld();
    const first = new EmbeddingServer(world, new Provider());
    await first.add(["puppy", "storm"]);
    await first.catchUp();
    await world.truncate("c", 1);
    await world.start({ ...untold, hasRemovals: true }).catchUp();
    expect(await first.stored()).toBe(1);
  });
});

describe("another model under the same name", () => {
  const longer = (text: string): number[] => [...mockEmbedding(text), 0];
  const reversed = (text: string): number[] => mockEmbedding(text).toReversed();
  const lag = expect.stringContaining("no embedding yet") as string;
  const otherModel = expect.stringContaining("of another model") as string;

  async function embedded(options: ServerOptions = {}) {
    const [world, provider] = [new IndexWorld(), new Provider()];
    const server = new EmbeddingServer(world, provider, options);
    await server.add(["puppy", "storm"]);
    await server.catchUp();
    provider.paid.length = 0;
    return { world, provider, server };
  }

  test.each([longer, reversed])("is noticed by the first search, also after a restart: %p", async (model) => {
    const { world, provider } = await embedded();
    provider.model = model;
    const server = new EmbeddingServer(world, provider);
    expect(await server.find("dog")).toEqual([lag]);
    await server.catchUp();
    expect(await server.find("dog")).toEqual([1]);
  });

  test("is noticed by the next batch", async () => {
    const { provider, server } = await embedded();
    provider.model = reversed;
    await server.add(["bill"]);
    await server.catchUp();
    expect(provider.paid.toSorted()).toEqual(["bill", "puppy", "storm"]);
    expect(await server.find("dog")).toEqual([1]);
  });

  test("is not suspected because of noise", async () => {
    const { provider, server } = await embedded();
    provider.model = (text) => mockEmbedding(text).map((value) => value + 0.05);
    expect(await server.find("dog")).toEqual([1]);
  });

  test("is not suspected if the other texts of a request move the probe's embedding", async () => {
    const { provider, server } = await embedded();
    provider.refusal = (texts) => {
      const padding = lengthOf(texts) > 100 ? 0.8 : 0;
      provider.model = (text) => (text === probeText ? [padding, 0, 0, 1] : mockEmbedding(text));
      return undefined;
    };
    await server.add(reports(1));
    await server.catchUp();
    expect(await server.find("dog")).toEqual([1]);
    expect(provider.paid).toEqual([...reports(1), "dog"]);
  });

  test.each([
    [mockEmbedding, [1]],
    [longer, [lag]],
  ])("is told by its dimensions in an index without a fingerprint: %p", async (model, found) => {
    const { world, provider, server } = await embedded();
    await server.base.derived.writer.edit((edit) =>
      edit.publish(edit.manifest && { ...edit.manifest, fingerprint: undefined }),
    );
    provider.model = model;
    expect(await new EmbeddingServer(world, provider).find("dog")).toEqual(found);
    expect((await server.base.manifest())?.fingerprint).toBeString();
  });

  test("that comes and goes is a gap, and is paid for ever more rarely", async () => {
    const { world, provider, server } = await embedded();
    provider.model = reversed;
    await server.find("dog");
    await server.catchUp();
    provider.model = mockEmbedding;
    expect(await server.find("dog")).toEqual([otherModel]);
    await world.clock.advance(10_000);
    expect(await server.find("dog")).toEqual([lag]);
  });

  test("that has gone again causes no rebuild", async () => {
    const { world, provider, server } = await embedded();
    provider.model = reversed;
    await server.find("dog");
    await server.catchUp();
    provider.model = mockEmbedding;
    await server.add(["bill"]);
    await expect(server.catchUp()).rejects.toThrow("another model");
    provider.model = reversed;
    provider.paid.length = 0;
    await world.clock.advance(10_000);
    await server.catchUp();
    expect(provider.paid).toEqual(["bill"]);
    expect(await server.find("invoice")).toEqual([3]);
  });

  test("behind one of two servers does not make them rebuild in turns", async () => {
    const { world, server } = await embedded({ others: { doesUpkeep: true } });
    const upgraded = Object.assign(new Provider(), { model: reversed });
    const other = new EmbeddingServer(world, upgraded, { others: { doesUpkeep: false } });
    expect(await other.find("dog")).toEqual([lag]);
    expect(await server.find("dog")).toEqual([otherModel]);
    await expect(server.catchUp()).rejects.toThrow("another model");
    expect(await server.stored()).toBe(0);
  });
});
