/**
 * Kill -9 at random moments under load: every acknowledged entry is there, exactly once, in order. 4 rounds, or 50 with
 * CONVERGE_LEDGER_TEST_LONG=1 in the environment.
 *
 * @module
 */

import { expect, setDefaultTimeout, test } from "bun:test";
import { verifyData } from "../../src/record/damage/verify-data.ts";
import { onDisk, temporaryDirectory } from "../store/temporary-directory.ts";
import { grpcJs } from "../support/client-kinds.ts";
import { fetchClient } from "../support/fetch-client.ts";
import { Journal } from "../support/journal.ts";
import { hasher } from "../support/ledger-world.ts";
import { isReleaseTier } from "../support/release-tier.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

const isLong = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1";
const rounds = isLong ? 50 : isReleaseTier ? 4 : 2;

setDefaultTimeout(rounds * 40_000);

test(`${rounds} times kill -9 under load loses, repeats and reorders nothing that was acknowledged`, async () => {
  using directory = temporaryDirectory(onDisk);
  const journal = new Journal();
  for (let round = 1; round <= rounds; round += 1) {
    await using server = await startServerProcess({ data: directory.path });
    const client = fetchClient(server.url);
    await journal.retryUnknown(client);
    await journal.repeatAcknowledged(client, 20);
    await journal.verify(client);
    await killUnderLoad(server, journal);
    // The newest entries are not merged, and the write-ahead log is not copied.
    const steps = await Array.fromAsync(verifyData(directory.path, hasher));
    expect(steps.filter(({ kind }) => kind === "damage")).toEqual([]);
    expect(steps.findLast((step) => step.kind === "result")?.entries).toBeGreaterThanOrEqual(
      journal.acknowledgedCount,
    );
  }
  await using server = await startServerProcess({ data: directory.path });
  const client = fetchClient(server.url);
  await journal.retryUnknown(client);
  await journal.verify(client, { fromBeginning: true });
  expect(journal.acknowledgedCount).toBeGreaterThan(rounds * 20);
});

/** Lets appenders of three kinds write to five contexts, and kills the server a random moment after the first answers. */
async function killUnderLoad(server: ServerProcess, journal: Journal): Promise<void> {
  const before = journal.acknowledgedCount;
  const http = fetchClient(server.url);
  const appenders: Promise<unknown>[] = [];
  for (let i = 0; i < 8; i += 1) appenders.push(journal.appendUntilFailure(http, `http ${i % 2}`, i % 4 < 2));
  if (grpcJs.lacks === undefined) {
    const client = await grpcJs.open(server);
    for (let i = 0; i < 8; i += 1)
      appenders.push(journal.appendUntilFailure(client, `grpc ${i % 2}`, i % 4 < 2));
    appenders.push(
      journal.streamUntilFailure(client, "stream"),
      journal.streamUntilFailure(client, "http 0"),
    );
    void Promise.all(appenders).then(() => client.kill());
  }
  await until("the load has begun", () => journal.acknowledgedCount > before + 10);
  await Bun.sleep(Math.random() * 250);
  await server.kill();
  await Promise.all(appenders);
}
