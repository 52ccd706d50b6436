import { describe, expect, test } from "bun:test";
import { formatContextsCursor, isOrderCursor } from "../../../src/client/context-positions.ts";
import { createLedgerClient, type LedgerClient } from "../../../src/client/ledger-client.ts";
import type { WatchAllItem, WatchAllOptions } from "../../../src/client/watch-all.ts";
import { encodeResumeToken } from "../../../src/core/cursor.ts";
import { type Listening, startListeners } from "../../support/ledger-listeners.ts";
import { append, appendMany } from "../../support/ledger-world.ts";
import { until } from "../../support/until.ts";

const urlOf = ({ httpPort }: Listening): string => `http://127.0.0.1:${httpPort}`;

/** Returns the entries with the cursors that a program has saved from a server of 0.2.0. */
async function withSavedCursors(client: LedgerClient): Promise<{ text: string; cursor: string }[]> {
  const positions = new Map<string, { sequence: bigint; token: Uint8Array }>();
  const items = [];
  for await (const { contextId, entry } of client.scan()) {
    const { sequence, contentHash } = entry;
    positions.set(contextId, { sequence, token: encodeResumeToken(Number(sequence), contentHash) });
    items.push({
      text: `${contextId}:${sequence}`,
      cursor: formatContextsCursor({ positions, onlyNew: false }),
    });
  }
  return items;
}

async function untilCaughtUp(
  client: LedgerClient,
  options: WatchAllOptions,
): Promise<{ text: string; cursor: string }[]> {
  const items: { text: string; cursor: string }[] = [];
  for await (const item of client.watchAll(options)) {
    items.push({ text: textOf(item), cursor: item.cursor });
    if (item.kind === "caught-up") break;
  }
  return items;
}

function textOf(item: WatchAllItem): string {
  if (item.kind === "entry") return `${item.contextId}:${item.entry.sequence}`;
  return item.kind === "reset" ? `reset ${item.contextId}:${item.sequence}` : item.kind;
}

describe("a cursor with a position for each context", () => {
  test("continues without gaps or repeats, and becomes a small one once its positions are passed", async () => {
    await using server = await startListeners();
    for (const contextId of ["a", "b", "a", "c"]) await append(server.ledger, contextId);
    const client = createLedgerClient({ url: urlOf(server) });
    const older = await withSavedCursors(client);
    expect(older).toHaveLength(4);
    for (const contextId of ["d", "a"]) await append(server.ledger, contextId);
    const all = ["a:1", "a:2", "a:3", "b:1", "c:1", "d:1"];
    const entries = (items: readonly { text: string }[]): string[] =>
      items.map(({ text }) => text).filter((text) => text !== "caught-up");
    for (const [index, { cursor }] of older.entries()) {
      expect(isOrderCursor(cursor)).toBe(false);
      const rest = await untilCaughtUp(client, { after: cursor });
      expect(rest.slice(-3).map((item) => item.cursor.length)).toEqual([55, 55, 55]);
      for (const [at, next] of rest.entries()) {
        const last = await untilCaughtUp(client, { after: next.cursor });
        expect(entries([...older.slice(0, index + 1), ...rest.slice(0, at + 1), ...last]).sort()).toEqual(
          all,
        );
      }
    }
  });

  test("is reset in contexts that have another history", async () => {
    await using server = await startListeners();
    for (const contextId of ["other", "shorter"]) await append(server.ledger, contextId);
    const positions = new Map([
      ["other", { sequence: 1n, token: encodeResumeToken(1, new Uint8Array(32).fill(7)) }],
      ["shorter", { sequence: 2n, token: undefined }],
    ]);
    const after = formatContextsCursor({ positions, onlyNew: false });
    const items = await untilCaughtUp(createLedgerClient({ url: urlOf(server) }), { after });
    expect(items.map(({ text }) => text)).toEqual([
      "reset other:0",
      "reset shorter:0",
      "other:1",
      "shorter:1",
      "caught-up",
    ]);
  });
});

describe("GET /v1/watch", () => {
  /** Returns the events up to the one that contains `last`, and ends the stream. */
  async function events(
    url: string,
    last: string,
    headers: Record<string, string> = {},
  ): Promise<Record<string, string>[]> {
    const over = new AbortController();
    const response = await fetch(url, { headers, signal: over.signal });
    let text = "";
    for await (const chunk of response.body?.pipeThrough(new TextDecoderStream()) ?? []) {
      text += chunk;
      if (text.includes(last) && text.endsWith("\n\n")) break;
    }
    over.abort();
    return [...text.matchAll(/^id: (?<id>.*)\nevent: (?<event>.*)\ndata: (?<data>.*)$/gm)].map(
      ({ groups }) => ({ ...groups }),
    );
  }

  test("follows a prefix, and continues after Last-Event-ID", async () => {
    await using server = await startListeners();
    for (const contextId of ["a/1", "b", "a/2"]) await append(server.ledger, contextId, { payload: "hi" });
    const url = `${urlOf(server)}/v1/watch?prefix=a/*&readable=true`;
    const first = await events(url, "caught-up");
    expect(first.map(({ event }) => event)).toEqual(["cursor", "entry", "entry", "caught-up"]);
    expect(JSON.parse(first[1]?.data ?? "")).toMatchObject({
      contextId: "a/1",
      entry: { sequence: 1, text: "hi" },
    });
    const rest = await events(`${url}&after=now`, "caught-up", { "last-event-id": first[1]?.id ?? "" });
    expect(rest.slice(1)).toEqual(first.slice(2));
    await until("the count of watchers", () => server.ledger.watchCounts().watchers === 0);
    expect(server.watching.get("sse")).toBe(0);
  });

  test("sends more than a client's buffer holds, and new entries", async () => {
    await using server = await startListeners();
    for (let index = 0; index < 8; index += 1)
      await append(server.ledger, "a", { payload: new Uint8Array(200_000) });
    const coming = events(`${urlOf(server)}/v1/watch`, '"contextId":"b"');
    await until("the count of watchers", () => server.ledger.watchCounts().watchers === 1);
    await appendMany(server.ledger, "b", 1);
    expect((await coming).filter(({ event }) => event === "entry")).toHaveLength(9);
  });

  test.each([
    ["after=17", "CURSOR_INVALID", "after"],
    ["lastEventId=x", "CURSOR_INVALID", "lastEventId"],
    ["readable=yes", "FLAG_INVALID", "readable"],
  ])("refuses %s", async (query, reason, field) => {
    await using server = await startListeners();
    const response = await fetch(`${urlOf(server)}/v1/watch?${query}`);
    expect([response.status, await response.json()]).toMatchObject([400, { reason, field }]);
    expect(server.ledger.watchCounts().watchers).toBe(0);
  });
});
