/** This checkout would erase, report and export what the previous release would, also while its index and catalog are behind. */

import { afterAll, beforeAll, describe, expect, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { ErasureModel, modelPrefix, modelUsers, tracedPrefix } from "../../conversations/erasure-model.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { copyOf, wordOf } from "../../recordings/copies.ts";
import { recordingsOfServer } from "../../recordings/forgetting.ts";
import { everyRecordingFile } from "../../recordings/recordings.ts";
import { storeSample } from "../../recordings/samples.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { type ServerProcess, startServerProcess } from "../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { isBehind, type Plans, plansOf, type Subjects, untilAtRest } from "./plans.ts";
import { lacksPrevious, needsPrevious, previous } from "./releases.ts";

const recordingStride = sized(24, 1);
const rounds = sized(2, 6);
const stepsInRound = 25;
const chatsInRound = 4;
const limitMs = sizedLimitMs(600_000);

interface Pair extends AsyncDisposable {
  readonly older: ServerProcess;
  readonly newer: ServerProcess;
}

async function startPair(newStore?: () => Promise<string>): Promise<Pair> {
  await using stack = new AsyncDisposableStack();
  const folder = stack.use(temporaryDirectory());
  const start = async (executable?: string): Promise<ServerProcess> => {
    const flags = newStore ? ["--store", await newStore(), "--key-file", `${folder.path}/key`] : [];
    return stack.use(await startServerProcess({ executable, flags }));
  };
  const [older, newer] = [await start(previous.executable), await start()];
  const started = stack.move();
  return { older, newer, [Symbol.asyncDispose]: () => started.disposeAsync() };
}

async function plansAtRest({ url }: ServerProcess, subjects: Subjects): Promise<Plans> {
  await untilAtRest(url);
  return await plansOf(url, subjects);
}

/** Passes each request to both servers, and returns the answer of the newer one. */
function startTee({ older, newer }: Pair): Bun.Server<undefined> {
  return Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    idleTimeout: 0,
    async fetch(request) {
      const { method, headers } = request;
      const body = await request.bytes();
      const pass = async ({ url }: ServerProcess): Promise<Response> => {
        const answer = await fetch(url + new URL(request.url).pathname, {
          method,
          headers,
          body,
          decompress: false,
        });
        return new Response(await answer.bytes(), answer);
      };
      await pass(older);
      return await pass(newer);
    },
  });
}

async function compareRandomLedger(seed: number, newStore?: () => Promise<string>): Promise<void> {
  await using pair = await startPair(newStore);
  await using tee = startTee(pair);
  const url = tee.url.origin;
  const model = new ErasureModel(new SeededRandom(seed, 1), createLedgerClient({ url }), url);
  const random = new SeededRandom(seed);
  const seen = { behind: 0, parts: 0 };
  for (let round = 0; round < rounds; round += 1) {
    for (let step = 0; step < stepsInRound; step += 1) await model.step(modelUsers);
    const ids = model.turns.map(({ storedId, session }) => storedId ?? tracedPrefix + session);
    const subjects = {
      prefix: modelPrefix,
      conversations: [...new Set(Array.from({ length: chatsInRound }, () => random.pick(ids)))],
      users: random.distinct(2, modelUsers.length).flatMap((at) => modelUsers.slice(at, at + 1)),
    };
    seen.behind += Number(await isBehind(pair.newer.url));
    const behind = await plansOf(pair.newer.url, subjects);
    const expected = await plansAtRest(pair.older, subjects);
    const place = `seed ${seed}, round ${round}`;
    expect(await plansAtRest(pair.newer, subjects), `${place}, at rest`).toEqual(expected);
    expect(behind.reach, `${place}, behind`).toEqual(expected.reach);
    seen.parts += expected.reach.filter((line) => line.includes(": erases ")).length;

    const user = random.pick(modelUsers);
    for (const append of model.leave(user)) await append();
    await model.eraseCompletely(user);
  }
  expect(seen.behind).toBeGreaterThan(0);
  expect(seen.parts).toBeGreaterThan(rounds);
}

describe.skipIf(lacksPrevious)(`the plans of ${previous.version} ${needsPrevious}`, () => {
  // Only this checkout reads the user in the own traces of MLflow's gateway.
  const chosen = everyRecordingFile.filter(
    ({ name }, at) => at % recordingStride === 0 && name !== "mlflow+apart",
  );
  const groups = Array.from(chosen.values().chunks(recordingsOfServer), (files) => ({ files }));
  describe.each(groups)("of a recording beside a neighbour and another tenant, on pair %#", ({ files }) => {
    let pair: Pair;
    beforeAll(async () => {
      pair = await startPair();
    }, limitMs);
    afterAll(() => pair[Symbol.asyncDispose]());

    test.each(files.map((file) => [`${file.scenario}.${file.name}`, file] as const))(
      "%s",
      async (name, file) => {
        const { older, newer } = pair;
        const prefix = `${wordOf(name)}/`;
        const person = await copyOf(file, prefix, "same ids");
        const others = [
          await copyOf(file, prefix, "other ids"),
          await copyOf(file, `other${prefix}`, "same ids"),
        ];
        const store = async ({ url }: ServerProcess): Promise<void> => {
          for (const { sample } of [...others, person]) await storeSample(url, sample);
        };
        await store(older);
        const { user, twins } = await createLedgerClient({ url: older.url }).conversation(person.id);
        const subjects = { prefix, conversations: [person.id, ...twins], users: user ? [user] : [] };
        await store(newer);
        const behind = await plansOf(newer.url, subjects);
        const expected = await plansAtRest(older, subjects);
        expect(expected.reach.join()).toContain(`${person.id}: erases `);
        expect(await plansAtRest(newer, subjects), "at rest").toEqual(expected);
        expect(behind.reach, "behind").toEqual(expected.reach);
      },
      limitMs,
    );
  });

  test("of a random ledger in the file", () => compareRandomLedger(testSeed(1)), limitMs);

  describePostgres("on PostgreSQL", (database) => {
    test(
      "of a random ledger",
      () => compareRandomLedger(testSeed(2), () => database().newDatabase()),
      limitMs,
    );
  });
});
