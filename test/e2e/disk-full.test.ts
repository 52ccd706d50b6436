/** A full disk at the level of the executable: appends are refused, all else goes on, and appends come back by themselves. */

import { expect, setDefaultTimeout, test } from "bun:test";
import { randomBytes } from "node:crypto";
import { rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { canMount, fillWith, mountTmpfs } from "../store/tmpfs.ts";
import { clientKinds } from "../support/client-kinds.ts";
import { eventSource, type SentEvent } from "../support/event-source.ts";
import { fetchClient } from "../support/fetch-client.ts";
import { answerOf, errorOf, type InteropClient, type Json } from "../support/interop-client.ts";
import { Journal } from "../support/journal.ts";
import { withRepeats } from "../support/release-tier.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until, within } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

const service = "converge.context.v1.ContextService";
const contextId = "c";
/** Random, so that compression does not keep the disk from filling. */
const payload = crypto.getRandomValues(new Uint8Array(30_000)).toBase64();
const append = { contextId, key: "k", payload };

test.skipIf(!canMount)(
  "a full disk refuses appends and nothing else, until there is space; nothing is lost (needs the right to mount)",
  async () => {
    using tmpfs = mountTmpfs(8 * 1024);
    const ballast = join(tmpfs?.path ?? "", "ballast");
    writeFileSync(ballast, new Uint8Array(4 * 1024 * 1024));
    const data = join(tmpfs?.path ?? "", "ledger");
    const journal = new Journal();
    {
      await using server = await startServerProcess({ data });
      const client = fetchClient(server.url);
      const seen: number[] = [];
      const watching = watch(server, seen);

      const acknowledged = await appendUntilFull(client);
      expect(acknowledged).toBeGreaterThan(20);
      await journal.append(client, {
        contextId: "other",
        payload: "does not fit, or does",
        idempotencyKey: "",
      });

      await everyClientIsToldSo(server);
      const get = await answerOf(client, `${service}/Get`, { contextId });
      expect([get["latestSequence"], (get["entries"] as Json[]).length]).toEqual([
        String(acknowledged),
        acknowledged,
      ]);
      await until("the watcher has seen all that was acknowledged", () => seen.length === acknowledged);
      const late: number[] = [];
      const watchingLate = watch(server, late);
      await until("a watch that begins now as well", () => late.length === acknowledged);
      const snapshot = await answerOf(client, `${service}/Snapshot`, { contextId });
      expect(snapshot["sequence"]).toBe(String(acknowledged));
      expect((await fetch(`${server.url}/healthz`)).status).toBe(200);
      // A leaf of the log of logs may still fit, and the node is then writable until the next refusal.
      const codes = new Set<string | undefined>();
      await until("a refusal makes the node read-only", async () => {
        codes.add((await client.call(`${service}/Append`, append)).error?.code);
        return await isReadOnly(client);
      });
      expect(codes).toEqual(new Set(["RESOURCE_EXHAUSTED"]));

      rmSync(ballast);
      await until(
        "appends come back by themselves",
        async () => (await client.call(`${service}/Append`, append)).error === undefined,
      );
      await until(
        "the watchers see it",
        () => seen.length === acknowledged + 1 && late.length === acknowledged + 1,
      );
      expect(await answerOf(client, `${service}/Append`, append)).toMatchObject({
        entry: { sequence: String(acknowledged + 2) },
      });
      expect(await isReadOnly(client)).toBe(false);
      server.signal("SIGTERM");
      expect(await within("the end", server.exited)).toBe(0);
      await Promise.all([watching, watchingLate]);
      expect(seen).toEqual(Array.from({ length: seen.length }, (_, i) => i + 1));
    }
    await using again = await startServerProcess({ data });
    const { entries } = (await answerOf(fetchClient(again.url), `${service}/Get`, { contextId })) as {
      entries: Json[];
    };
    expect(entries.map(({ sequence }) => Number(sequence))).toEqual(
      Array.from({ length: entries.length }, (_, i) => i + 1),
    );
    expect(entries.every((entry) => entry["payload"] === payload)).toBe(true);
    await journal.verify(fetchClient(again.url));
  },
);

test.skipIf(!canMount)(
  "a snapshot that does not fit is refused, and leaves room for appends (needs the right to mount)",
  async () => {
    using tmpfs = mountTmpfs(12 * 1024);
    await using source = await startServerProcess();
    for (let i = 0; i < 5; i += 1) {
      const random = randomBytes(4 * 1024 * 1024);
      await answerOf(fetchClient(source.url), `${service}/Append`, {
        ...append,
        payload: random.toString("base64"),
        key: String(i),
      });
    }
    const { snapshot } = await answerOf(fetchClient(source.url), `${service}/Snapshot`, { contextId });
    await using server = await startServerProcess({ data: join(tmpfs?.path ?? "", "ledger") });
    const client = fetchClient(server.url);
    await answerOf(client, `${service}/Append`, { ...append, contextId: "before" });
    expect((await errorOf(client, `${service}/Load`, { contextId, snapshot })).message).toContain(
      "disk is full",
    );
    await until(
      "appends are taken",
      async () => (await client.call(`${service}/Append`, append)).error === undefined,
    );
  },
);

const alone: readonly string[] = [];
const gossiping = ["--gossip", "127.0.0.1:0"];

test.skipIf(!canMount).each([
  ["alone", alone],
  ["the only one of its cluster", gossiping],
])(
  "a server, %s, that is killed on a full disk, or stopped, serves reads when it is started again (needs the right to mount)",
  async (_, flags) => {
    using tmpfs = mountTmpfs(8 * 1024);
    const ballast = join(tmpfs?.path ?? "", "ballast");
    const data = join(tmpfs?.path ?? "", "ledger");
    let acknowledged = 0;
    for (const isKilled of [true, false]) {
      await using server = await startServerProcess({ data, flags });
      for (let i = 0; i < 5; i += 1) await answerOf(fetchClient(server.url), `${service}/Append`, append);
      acknowledged += 5;
      if (!isKilled) server.signal("SIGTERM");
      await (isKilled ? server.kill() : within("the end", server.exited));
      fillWith(ballast);

      await using again = await startServerProcess({ data, flags });
      const client = fetchClient(again.url);
      const get = await answerOf(client, `${service}/Get`, { contextId });
      expect((get["entries"] as Json[]).length).toBe(acknowledged);
      const { contexts } = await answerOf(client, "converge.ledger.v1.LedgerService/ListContexts", {});
      expect(contexts).toMatchObject([{ contextId, latestSequence: String(acknowledged) }]);
      expect((await errorOf(client, `${service}/Append`, append)).message).toContain("disk is full");
      const readiness = await fetch(`${again.url}/readyz`);
      expect([readiness.status, await readiness.text()]).toEqual([503, expect.stringContaining("[-]disk")]);

      rmSync(ballast);
      await until(
        "appends come back by themselves",
        async () => (await client.call(`${service}/Append`, append)).error === undefined,
      );
      acknowledged += 1;
      await until("it is ready", async () => (await fetch(`${again.url}/readyz`)).ok);
    }
  },
);

test.skipIf(!canMount).each(
  withRepeats(
    [
      ["is read-only", "alone", alone, "UNAVAILABLE", "mount it writable"],
      ["has no inode left", "the only one of its cluster", gossiping, "RESOURCE_EXHAUSTED", "disk is full"],
    ],
    [
      ["is read-only", "the only one of its cluster", gossiping, "UNAVAILABLE", "mount it writable"],
      ["has no inode left", "alone", alone, "RESOURCE_EXHAUSTED", "disk is full"],
    ],
  ),
)(
  "a ledger whose file system %s is served to be read by a server, %s, until something can be written (needs the right to mount)",
  async (hindrance, _, flags, code, reason) => {
    using tmpfs = mountTmpfs(16 * 1024);
    const data = join(tmpfs?.path ?? "", "ledger");
    {
      await using server = await startServerProcess({ data, flags });
      await answerOf(fetchClient(server.url), `${service}/Append`, append);
      server.signal("SIGTERM");
      expect(await within("the end", server.exited)).toBe(0);
    }
    const { files, ffree } = statfsSync(data);
    tmpfs?.remount(hindrance === "is read-only" ? "ro" : `rw,nr_inodes=${files - ffree}`);
    await using again = await startServerProcess({ data, flags });
    const client = fetchClient(again.url);
    expect(await answerOf(client, `${service}/Get`, { contextId })).toMatchObject({ latestSequence: "1" });
    const refusal = await errorOf(client, `${service}/Append`, append);
    expect([refusal.code, refusal.message]).toEqual([code, expect.stringContaining(reason)]);
    const readiness = await fetch(`${again.url}/readyz`);
    expect([readiness.status, await readiness.text()]).toEqual([503, expect.stringContaining("[-]disk")]);

    tmpfs?.remount(`rw,nr_inodes=${files}`);
    await until(
      "appends come back by themselves",
      async () => (await client.call(`${service}/Append`, append)).error === undefined,
    );
    await until("it is ready", async () => (await fetch(`${again.url}/readyz`)).ok);
  },
);

/** Appends until the disk is full; returns how many were acknowledged. */
async function appendUntilFull(client: InteropClient): Promise<number> {
  for (let acknowledged = 0; ; acknowledged += 1) {
    const { error } = await client.call(`${service}/Append`, append);
    if (error !== undefined) return acknowledged;
  }
}

async function everyClientIsToldSo(server: ServerProcess): Promise<void> {
  for (const kind of clientKinds.filter(({ lacks }) => lacks === undefined)) {
    await using client = await kind.open(server);
    const error = await errorOf(client, `${service}/Append`, append);
    expect([kind.name, error.code, error.message]).toEqual([
      kind.name,
      "RESOURCE_EXHAUSTED",
      expect.stringContaining("disk is full"),
    ]);
    expect(error.details.map(({ value }) => atob(value)).join()).toContain("DISK_FULL");
  }
}

/** Watches until the server ends the stream. */
async function watch(server: ServerProcess, seen: number[]): Promise<void> {
  const events = eventSource(`${server.url}/v1/contexts/${contextId}/watch`);
  const ended = server.exited.then(() => undefined);
  for (;;) {
    const next = await Promise.race([events.next(), ended]);
    if (next === undefined) return;
    const { type, data } = next.value as SentEvent;
    if (type === "entry") seen.push(Number((JSON.parse(data) as Json)["sequence"]));
  }
}

/** Whether the node tells others that it takes no appends. */
async function isReadOnly(client: InteropClient): Promise<boolean> {
  const { members } = await answerOf(client, "converge.ledger.v1.MembershipService/Members", {});
  return (members as Json[])[0]?.["readOnly"] === true;
}
