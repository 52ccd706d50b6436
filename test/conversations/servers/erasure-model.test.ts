/** Users are forgotten among shared ids, unflushed exporters, running chats and crashes. */

import { expect, test } from "bun:test";
import { createLedgerClient } from "../../../src/client/index.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { freePort } from "../../support/free-port.ts";
import { isReleaseTier } from "../../support/release-tier.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { ErasureModel, modelPrefix, modelUsers } from "../erasure-model.ts";

const rounds = sized(4, 16);
const stepsInRound = 25;
const limitMs = sizedLimitMs(240_000);
const title = "the person's words are gone, and every unrelated turn is whole";

async function forgetRandomUsers(seed: number, storeFlags: (folder: string) => string[]): Promise<void> {
  using folder = temporaryDirectory();
  const options = { data: `${folder.path}/data`, httpPort: await freePort(), flags: storeFlags(folder.path) };
  await using servers = new AsyncDisposableStack();
  let server = servers.use(await startServerProcess(options));
  const client = createLedgerClient({ url: server.url, onRetry() {} });
  const random = new SeededRandom(seed);
  const model = new ErasureModel(new SeededRandom(seed, 1), client, server.url);

  async function crashDuringErasure(user: string, afterErasures: number): Promise<void> {
    let left = afterErasures;
    for await (const event of client.erasureEvents({ user, prefix: modelPrefix }))
      if ((event.case === "plan" || event.case === "erasure") && (left -= 1) < 0) {
        await server.kill();
        break;
      }
    await server.kill();
    server = servers.use(await startServerProcess(options));
  }

  for (let round = 0; round < rounds; round += 1) {
    for (let step = 0; step < stepsInRound; step += 1) await model.step(modelUsers);
    const user = random.pick(modelUsers);
    const streaming = Promise.all(model.leave(user).map((append) => append()));
    const talking = (async () => {
      for (let step = 0; step < 8; step += 1) await model.step(modelUsers.filter((other) => other !== user));
    })();
    if (round % 2 === 1) await crashDuringErasure(user, random.below(4));
    else await model.erase(user);
    await streaming;
    await model.eraseCompletely(user);
    await talking;
    if (random.chance(0.5) || round === rounds - 1) {
      await model.flush();
      expect({ seed, round, differences: await model.differences() }).toEqual({
        seed,
        round,
        differences: [],
      });
    }
  }
  expect(Math.min(model.count("gone"), model.count("whole"))).toBeGreaterThan(rounds);
}

test(`on the file, ${title}`, () => forgetRandomUsers(testSeed(1), () => []), limitMs);

if (isReleaseTier)
  describePostgres("on PostgreSQL", (database) => {
    test(
      title,
      async () => {
        const url = await database().newDatabase();
        await forgetRandomUsers(testSeed(2), (folder) => ["--store", url, "--key-file", `${folder}/key`]);
      },
      limitMs,
    );
  });
