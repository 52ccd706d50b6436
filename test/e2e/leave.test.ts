/**
 * Three executables with three copies of everything, of which two are told to leave under appends: the last has all of it.
 * Simulated clusters (test/sim/ledger) do so with each --write-copies.
 *
 * @module
 */

import { expect, setDefaultTimeout, test } from "bun:test";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { fetchClient } from "../support/fetch-client.ts";
import { answerOf, type Json } from "../support/interop-client.ts";
import { Journal } from "../support/journal.ts";
import { runExecutable, type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(8 * patienceMs);

const contexts = 40;

test("the last node goes on with everything", async () => {
  using folder = temporaryDirectory();
  const start = async (name: string, ...more: readonly string[]): Promise<ServerProcess> =>
    await startServerProcess({
      data: `${folder.path}/${name}`,
      flags: [...["--node-name", name, "--gossip", "127.0.0.1:0", "--gossip-timing", "local"], ...more],
    });
  await using a = await start("a");
  const join = ["--join", /gossip +(\S+) /.exec(a.stdout())?.[1] ?? ""];
  await using b = await start("b", ...join);
  await using c = await start("c", ...join);
  for (const server of [a, b, c])
    await until("everybody is there", async () => (await membersOf(server)) === 3);

  const journal = new Journal();
  const client = fetchClient(a.url);
  let isOver = false;
  const appenders = Array.from({ length: contexts }, (_, context) =>
    journal.appendThroughFailures(client, `context ${context}`, () => isOver, 50),
  );
  try {
    for (const server of [c, b]) {
      await moreThan(journal, 5 * contexts);
      await leave(server);
      // Whatever it has is not needed any more.
      await server.kill();
    }
    await moreThan(journal, 5 * contexts);
  } finally {
    isOver = true;
    await Promise.all(appenders);
  }
  await journal.retryUnknown(client);
  await journal.verify(client, { fromBeginning: true });
  expect(journal.contexts).toHaveLength(contexts);
});

/** Waits until so many more entries were acknowledged. */
async function moreThan(journal: Journal, count: number): Promise<void> {
  const before = journal.acknowledgedCount;
  await until("appends go on", () => journal.acknowledgedCount > before + count);
}

/**
 * As people do: the command is repeated while the number of contexts left goes down. On a busy machine a change of replicas can
 * time out and is tried again, so the whole has no deadline.
 */
async function leave(server: ServerProcess): Promise<void> {
  let fewestLeft = Number.POSITIVE_INFINITY;
  let progressMs = performance.now();
  // Not `until`, which takes a failed expectation for a "not yet".
  while (performance.now() < progressMs + patienceMs) {
    const { code, stderr } = await runExecutable(["leave", "--json", "--url", server.url]);
    if (code === 0) return;
    const { reason, value } = JSON.parse(stderr).error;
    expect(reason, stderr).toBe("COPIES_MISSING");
    if (Number(value) < fewestLeft) [fewestLeft, progressMs] = [Number(value), performance.now()];
  }
  throw new Error(`The node still has ${fewestLeft} contexts:\n${server.stderr()}`);
}

async function membersOf(server: ServerProcess): Promise<number> {
  const { members } = await answerOf(
    fetchClient(server.url),
    "converge.ledger.v1.MembershipService/Members",
    {},
  );
  return (members as Json[]).length;
}
