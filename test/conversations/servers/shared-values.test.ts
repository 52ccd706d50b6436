/** People who have sent the same photos are forgotten, among retention, crashes, backups and restores. */

import { expect, test } from "bun:test";
import { readdirSync, readFileSync } from "node:fs";
import { stop } from "../../../scripts/record-release/release.ts";
import { createLedgerClient } from "../../../src/client/index.ts";
import { send } from "../../console/recorded-traces.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { photoNamed } from "../../store/repeating-rows.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { noValues, type ValueCounts, valuesInDatabase, valuesInFile } from "../../store/value-counts.ts";
import { fileContents } from "../../support/file-contents.ts";
import { freePort } from "../../support/free-port.ts";
import { runExecutable, startServerProcess } from "../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";
import { testSeed } from "../../support/test-seed.ts";
import { until } from "../../support/until.ts";
import { outageMsMax } from "../erasure-model.ts";
import { PhotoChat } from "../photo-chats.ts";

interface Storage {
  readonly data: string;
  /** For `serve` and `restore`, beside `--data`. */
  readonly flags: readonly string[];
  counts(): Promise<ValueCounts>;
  /** Undefined where an erasure does not promise to clean the files. */
  files(): Buffer[] | undefined;
}

const rounds = sized(3, 5);
const limitMs = sizedLimitMs(300_000);
const commonPhotos = ["leaflet", "form"];
const title = "others keep the photos that they share with a forgotten person, and no value is left over";

async function run(...args: string[]): Promise<void> {
  expect(await runExecutable(args)).toMatchObject({ code: 0 });
}

/** A chunk may end within one of the samples. */
function hasPhoto(files: readonly Buffer[], name: string): boolean {
  const samples = [50_000, 70_000].map((at) => photoNamed(name, 90_000).slice(at, at + 30));
  return samples.some((sample) => files.some((file) => file.includes(sample)));
}

async function forgetAmongSharers(
  seed: number,
  newStorage: (data: string) => Promise<Storage>,
): Promise<void> {
  using folder = temporaryDirectory();
  const random = new SeededRandom(seed);
  const [httpPort, backup] = [await freePort(), `${folder.path}/backup`];
  await using servers = new AsyncDisposableStack();
  let storage = await newStorage(`${folder.path}/data`);
  const start = async () => {
    const flags = [...storage.flags, "--retain-traces", "otel/trial/*=1s"];
    return servers.use(await startServerProcess({ data: storage.data, httpPort, flags }));
  };
  let server = await start();
  const client = createLedgerClient({ url: server.url, onRetry() {} });
  const crash = async (): Promise<void> => {
    await server.kill();
    server = await start();
    expect({ seed, ...(await storage.counts()) }).toMatchObject({ seed, strays: 0 });
  };
  const talk = async (chat: PhotoChat, photo: string): Promise<void> => {
    const spans = chat.next(photo);
    await until("the spans are taken", () => send(server.url, spans).then(() => true), outageMsMax);
  };
  const forget = (user: string): Promise<unknown> =>
    until(
      "the erasure is complete",
      async () => (await client.eraseUser(user, { prefix: "otel/" })).complete,
      outageMsMax,
    );
  const piecesOfBackup = (): Buffer[] =>
    readdirSync(backup)
      .filter((name) => name.endsWith(".piece"))
      .map((name) => Bun.zstdDecompressSync(readFileSync(`${backup}/${name}`)));

  const chats = [new PhotoChat("owner")];
  await talk(chats[0] as PhotoChat, "owner");
  for (let round = 0; round < rounds; round += 1) {
    const [added, expiring] = [new PhotoChat(`owner-${round}`), new PhotoChat(`visitor-${round}`, "trial")];
    chats.push(added);
    for (const chat of [added, expiring]) await talk(chat, chat.user);
    const talking = Promise.all([...chats, expiring].map((chat) => talk(chat, random.pick(commonPhotos))));
    await Bun.sleep(random.below(60));
    await crash();
    await talking;
    await run("backup", backup, "--url", server.url);

    const [leaving] = chats.splice(random.below(chats.length), 1) as [PhotoChat];
    expect(
      [piecesOfBackup(), storage.files()].map(
        (files) => files === undefined || hasPhoto(files, leaving.user),
      ),
    ).toEqual([true, true]);
    let eventsLeft = random.below(3);
    for await (const { case: event } of client.erasureEvents({ user: leaving.user, prefix: "otel/" }))
      if ((event === "plan" || event === "erasure") && (eventsLeft -= 1) < 0) {
        await server.kill();
        break;
      }
    await crash();
    await forget(leaving.user);
    await until(
      "the visitor has expired",
      async () => !(await expiring.areStored(client)).includes(true),
      outageMsMax,
    );
    await run("backup", backup, "--url", server.url);
    for (const { user } of [leaving, expiring]) expect(hasPhoto(piecesOfBackup(), user)).toBe(false);
    expect(hasPhoto(storage.files() ?? [], leaving.user)).toBe(false);

    if (round % 2 === 1) {
      await stop(server);
      storage = await newStorage(`${folder.path}/restored-${round}`);
      await run("restore", backup, "--data", storage.data, ...storage.flags);
      server = await start();
    }
    for (const chat of chats) expect(await chat.areStored(client)).not.toContain(false);
    const { values, strays } = await storage.counts();
    expect({ seed, round, strays, isSharing: values > 0 }).toEqual({
      seed,
      round,
      strays: 0,
      isSharing: true,
    });
  }
  for (const { user } of chats) await forget(user);
  expect(await storage.counts()).toEqual(noValues);
}

test(
  `on the file, ${title}`,
  () =>
    forgetAmongSharers(testSeed(1), async (data) => ({
      data,
      flags: [],
      counts: async () => valuesInFile(`${data}/ledger.db`),
      files: () => [...fileContents(data).values()],
    })),
  limitMs,
);

describePostgres("on PostgreSQL", (database) => {
  test(
    title,
    () =>
      forgetAmongSharers(testSeed(2), async (data) => {
        const url = await database().newDatabase();
        const keyFile = data.replace(/[^/]+$/, "node.key");
        return {
          data,
          flags: ["--store", url, "--key-file", keyFile],
          counts: () => valuesInDatabase((text) => database().sql(text, url)),
          files: () => undefined,
        };
      }),
    limitMs,
  );
});
