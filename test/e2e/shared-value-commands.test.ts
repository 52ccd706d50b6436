/** The commands give whole entries where the store has shared values. */

import { expect, test } from "bun:test";
import { stop } from "../../scripts/record-release/release.ts";
import { type NodeProcess, startAlone } from "../cluster/catalog/node-processes.ts";
import { send } from "../console/recorded-traces.ts";
import { traceContextOf } from "../conversations/customer-chats.ts";
import { PhotoChat } from "../conversations/photo-chats.ts";
import { describePostgres } from "../postgres/with-postgres.ts";
import { photoNamed } from "../store/repeating-rows.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { noValues, valuesInDatabase, valuesInFile } from "../store/value-counts.ts";
import { filesWith } from "../support/file-contents.ts";
import { runExecutable } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

const flags = ["--reading-threads", "1"];

async function run(...args: string[]): Promise<string> {
  const ended = await runExecutable(args);
  expect({ args, ...ended }).toMatchObject({ code: 0 });
  return ended.stdout;
}

function conversationOf({ user }: PhotoChat): string {
  return `otel/shop/claim-of-${user}`;
}

/** Each has a photo of their own, and the same leaflet. */
async function sendChats({ url }: NodeProcess): Promise<[PhotoChat, PhotoChat]> {
  const chats: [PhotoChat, PhotoChat] = [new PhotoChat("buyer"), new PhotoChat("seller")];
  for (const chat of chats)
    for (const photo of [chat.user, "leaflet", chat.user]) await send(url, chat.next(photo));
  return chats;
}

/** A chunk may end within one of the samples. */
function hasPhoto(data: string, name: string): boolean {
  const samples = [50_000, 70_000].map((at) => photoNamed(name, 90_000).slice(at, at + 30));
  return filesWith(data, ...samples).length > 0;
}

test(
  "a chat is shown, found, proved, loaded from a snapshot, and erased beside another with the same photo",
  async () => {
    using folder = temporaryDirectory();
    const [data, proof, snapshot] = [
      `${folder.path}/data`,
      `${folder.path}/proof`,
      `${folder.path}/snapshot`,
    ];
    await using server = await startAlone({ data, flags });
    const ask = (...args: string[]): Promise<string> => run(...args, "--url", server.url);
    const [leaving, staying] = await sendChats(server);
    const trace = traceContextOf(staying.calls.at(-1) ?? {});
    const wiresOf = (contextId: string): Promise<string[]> =>
      Array.fromAsync(server.client.get(contextId), (entry) => Bun.SHA256.hash(entry.text(), "hex"));

    await until("the last call is found", async () =>
      (await ask("search", "covered", "--user", staying.user, "--json")).includes(trace),
    );
    await ask("prove", `${trace}@1`, "-o", proof);
    await ask("snapshot", trace, "-o", snapshot);
    await ask("load", "loaded", snapshot);
    expect(await wiresOf("loaded")).toEqual(await wiresOf(trace));

    const stored = (): boolean[] => [leaving.user, "leaflet"].map((name) => hasPhoto(data, name));
    expect(stored()).toEqual([true, true]);
    await ask("erase", "--conversation", conversationOf(leaving), "--yes");
    expect(stored()).toEqual([false, true]);
    expect(await leaving.areStored(server.client)).not.toContain(true);
    expect(await staying.areStored(server.client)).not.toContain(false);
    expect(await ask("show", conversationOf(staying), "--json")).toContain(photoNamed("leaflet", 90_000));
    const [key = ""] = (await ask("key", trace)).split("\n");
    await run("verify", proof, "--key", key);

    await ask("erase", "--conversation", conversationOf(staying), "--yes");
    await ask("erase", "loaded", "--yes");
    expect(stored()).toEqual([false, false]);
    await stop(server);
    expect(valuesInFile(`${data}/ledger.db`)).toEqual(noValues);
    await run("verify", "--data", data);
  },
  10 * patienceMs,
);

describePostgres("copy", (postgres) => {
  test(
    "takes whole entries to a database and back, and each side shares their values",
    async () => {
      using folder = temporaryDirectory();
      const [first, second] = [`${folder.path}/first`, `${folder.path}/second`];
      const keyFile = ["--key-file", `${first}/node.key`];
      const url = await postgres().newDatabase();
      await using source = await startAlone({ data: first });
      const chats = await sendChats(source);
      await stop(source);
      await run("copy", "--from", first, "--to", url);
      await run("copy", "--from", url, "--to", second, ...keyFile);
      const inDatabase = await valuesInDatabase((text) => postgres().sql(text, url));
      for (const { values, strays } of [inDatabase, valuesInFile(`${second}/ledger.db`)])
        expect([values > 0, strays]).toEqual([true, 0]);
      await using target = await startAlone({ data: second, flags: keyFile });
      for (const chat of chats) expect(await chat.areStored(target.client)).not.toContain(false);
    },
    10 * patienceMs,
  );
});
