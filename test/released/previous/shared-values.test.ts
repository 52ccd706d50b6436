// The previous release never meets a shared value, and a backup that it takes itself is the way back from them.
import { describe, expect, test } from "bun:test";
import { existsSync, readdirSync } from "node:fs";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { type NodeProcess, startAlone } from "../../cluster/catalog/node-processes.ts";
import { send } from "../../console/recorded-traces.ts";
import { PhotoChat } from "../../conversations/photo-chats.ts";
import { describePostgres } from "../../postgres/with-postgres.ts";
import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { noValues, valuesInDatabase } from "../../store/value-counts.ts";
import { patienceMs, until } from "../../support/until.ts";
import { current, lacksPrevious, needsPrevious, previous } from "./releases.ts";

const refusal = "the newer program that wrote it";
const backupRefusal = "a later version wrote it";

describe.skipIf(lacksPrevious)(`${previous.version} and shared values ${needsPrevious}`, () => {
  test(
    "it refuses a data directory and a backup that have some, and restores a backup that it has taken",
    async () => {
      using folder = temporaryDirectory();
      const at = (name: string): string => `${folder.path}/${name}`;
      const data = at("data");
      const chat = new PhotoChat("owner");
      await using old = await startAlone({ executable: previous.executable, data });
      await send(old.url, chat.next("first"));
      await previous.run(["backup", at("continued")], old);
      await stop(old);
      await using upgraded = await startAlone({ executable: current.executable, data });
      await send(upgraded.url, chat.next("second"));
      expect(await chat.areStored(upgraded.client)).toEqual([true, true]);
      await current.run(["backup", at("continued")], upgraded);
      const filesBefore = readdirSync(at("continued")).toSorted();
      await expect(previous.run(["backup", at("continued")], upgraded)).rejects.toThrow(backupRefusal);
      expect(readdirSync(at("continued")).toSorted()).toEqual(filesBefore);
      await previous.run(["backup", at("way-back")], upgraded);
      await stop(upgraded);

      await expect(previous.serve(data, [])).rejects.toThrow(refusal);
      await expect(previous.run(["restore", at("continued"), "--data", at("part")])).rejects.toThrow(
        backupRefusal,
      );
      expect(existsSync(at("part"))).toBe(false);
      for (const [release, backup] of [
        [previous, "way-back"],
        [current, "continued"],
      ] as const) {
        await release.run(["restore", at(backup), "--data", at(`from-${backup}`)]);
        await using back = await startAlone({ executable: release.executable, data: at(`from-${backup}`) });
        expect(await chat.areStored(back.client)).toEqual([true, true]);
      }
    },
    6 * patienceMs,
  );

  describePostgres("on one database", (postgres) => {
    test(
      "nothing is shared until it has stopped, and then it stays out",
      async () => {
        using folder = temporaryDirectory();
        const url = await postgres().newDatabase();
        const keyFile = ["--key-file", `${folder.path}/node.key`];
        await previous.run(["keygen", ...keyFile]);
        const serve = ({ executable }: Release): Promise<NodeProcess> =>
          startAlone({ executable, flags: ["--store", url, ...keyFile] });
        const counts = () => valuesInDatabase((text) => postgres().sql(text, url));
        const chat = new PhotoChat("owner");

        await using old = await serve(previous);
        await send(old.url, chat.next("first"));
        await using upgraded = await serve(current);
        await send(upgraded.url, chat.next("second"));
        expect(await counts()).toEqual(noValues);
        for (const { client } of [old, upgraded]) expect(await chat.areStored(client)).toEqual([true, true]);

        await stop(old);
        await send(upgraded.url, chat.next("third"));
        expect((await counts()).values).toBeGreaterThan(0);
        expect(await chat.areStored(upgraded.client)).toEqual([true, true, true]);
        await expect(serve(previous)).rejects.toThrow(refusal);
        await stop(upgraded);
        await current.run(["verify", "--store", url]);
      },
      6 * patienceMs,
    );

    test(
      "it stops serving if sharing has begun while it stood still",
      async () => {
        using folder = temporaryDirectory();
        const url = await postgres().newDatabase();
        const keyFile = ["--key-file", `${folder.path}/node.key`];
        await previous.run(["keygen", ...keyFile]);
        const flags = ["--store", url, ...keyFile];
        const sql = (text: string): Promise<unknown[][]> => postgres().sql(text, url);
        const chat = new PhotoChat("owner");
        await using old = await startAlone({ executable: previous.executable, flags });
        await using upgraded = await startAlone({ executable: current.executable, flags });

        process.kill(old.pid, "SIGSTOP");
        await until("it is taken for gone, and values are shared", async () => {
          await sql("SELECT ledger.forget(id) FROM ledger.process WHERE step < 19");
          await send(upgraded.url, chat.next("photo"));
          return (await valuesInDatabase(sql)).values > 0;
        });
        process.kill(old.pid, "SIGCONT");
        await until("it says why it has stopped", () => old.stderr().includes(refusal));
        expect(await sql("SELECT id FROM ledger.process WHERE step < 19")).toHaveLength(0);
        expect(await chat.areStored(upgraded.client)).not.toContain(false);
      },
      6 * patienceMs,
    );
  });
});
