/**
 * The store answers random operations as the SDK's own does, through two writers and after dumps with import. It differs on purpose in
 * two ways that the SDK's contract or an erasure asks for: a known uuid is not added again, and a deleted session takes no late lines.
 */

import { afterAll, expect, test } from "bun:test";
import * as sdk from "@anthropic-ai/claude-agent-sdk";
import * as fc from "fast-check";
import { LedgerSessionStore } from "../../../src/adapters/claude-agent/index.ts";
import { cli } from "../../conversations/evidence-data.ts";
import { startServerProcess } from "../../support/server-process.ts";
import { sized, sizedLimitMs } from "../../support/sized.ts";

const server = await startServerProcess({ flags: ["--index", "none"] });
afterAll(() => server[Symbol.asyncDispose]());

const dir = "/garden";
const projectKey = "-garden";
const sessionIds = [crypto.randomUUID(), crypto.randomUUID()];
const subpaths = [undefined, "subagents/agent-a1", "subagents/agent-ü 2"];

const operation = fc.record({
  kind: fc.constantFrom("talk", "talk", "talk", "edit", "race", "resend", "rename", "tag", "delete", "dump"),
  writer: fc.nat(1),
  sessionId: fc.constantFrom(...sessionIds),
  subpath: fc.constantFrom(undefined, ...subpaths),
  count: fc.integer({ min: 1, max: 12 }),
  data: fc.jsonValue({ maxDepth: 2 }),
});

function keyOf(sessionId: string, subpath?: string): sdk.SessionKey {
  return { projectKey, sessionId, ...(subpath !== undefined && { subpath }) };
}

function turns(parent: string | undefined, count: number, data: unknown): sdk.SessionStoreEntry[] {
  const uuids = Array.from({ length: count }, () => crypto.randomUUID());
  return uuids.map((uuid, at) => {
    const type = at % 2 === 0 ? "user" : "assistant";
    const parentUuid = uuids[at - 1] ?? parent ?? null;
    return { type, uuid, parentUuid, message: { role: type, content: `message ${uuid}` }, data };
  });
}

async function answersOf(sessionStore: sdk.SessionStore): Promise<unknown> {
  const options = { sessionStore, dir };
  const summaries = (await sessionStore.listSessionSummaries?.(projectKey)) ?? [];
  const listed = await sdk.listSessions(options);
  const sessions = sessionIds.map(async (sessionId) => ({
    info: listed.filter((info) => info.sessionId === sessionId).map((info) => ({ ...info, lastModified: 0 })),
    summary: summaries.find((summary) => summary.sessionId === sessionId)?.data,
    subkeys: (await sessionStore.listSubkeys?.({ projectKey, sessionId }))?.toSorted(),
    lines: await Promise.all(subpaths.map((subpath) => sessionStore.load(keyOf(sessionId, subpath)))),
    messages: await sdk.getSessionMessages(sessionId, options),
  }));
  // The SDK writes lines as JSON, which has no -0.
  return JSON.parse(JSON.stringify([listed.length, await Promise.all(sessions)]));
}

function writersOf(prefix: string): [LedgerSessionStore, LedgerSessionStore] {
  const onErased = (error: Error): never => {
    throw error;
  };
  const options = { url: server.url, prefix, foldSessionSummary: sdk.foldSessionSummary, onErased };
  return [new LedgerSessionStore(options), new LedgerSessionStore(options)];
}

async function copied(prefix: string): Promise<string> {
  const folder = `${crypto.randomUUID()}/`;
  const { out } = await cli(["dump", "--url", server.url, `${prefix}*`]);
  if (out !== "")
    expect(await cli(["import", "--url", server.url, "--prefix", folder], { input: out })).toMatchObject({
      code: 0,
    });
  return folder + prefix;
}

test(
  "random operations have the answers of the SDK's InMemorySessionStore",
  async () => {
    const property = fc.property(
      fc.array(operation, { minLength: 25, maxLength: 25 }),
      async (operations) => {
        const reference = new sdk.InMemorySessionStore();
        let prefix = `${crypto.randomUUID()}/`;
        let writers = writersOf(prefix);
        for (const { kind, writer, sessionId, subpath, count, data } of operations) {
          const store = writers[writer === 0 ? 0 : 1];
          const exists = (await reference.load(keyOf(sessionId))) !== null;
          const key = keyOf(sessionId, exists ? subpath : undefined);
          const stored = ((await reference.load(key)) ?? []).filter(({ uuid }) => uuid !== undefined);
          const onBoth = (act: (sessionStore: sdk.SessionStore) => unknown): Promise<unknown> =>
            Promise.all([act(store), act(reference)]);
          const added = turns(stored.at(kind === "edit" ? -count : -1)?.uuid, count, data);
          if (kind === "dump") writers = writersOf((prefix = await copied(prefix)));
          else if (kind === "delete") await onBoth((each) => each.delete?.(key));
          else if (kind === "resend") await store.append(key, stored.slice(-count));
          else if (kind === "race")
            await Promise.all([...writers, reference].map((each) => each.append(key, added)));
          else if (kind === "rename" && exists)
            await onBoth((sessionStore) =>
              sessionStore.append(keyOf(sessionId), [
                { type: "custom-title", customTitle: `Title ${count}` },
              ]),
            );
          else if (kind === "tag" && exists)
            await onBoth((sessionStore) =>
              sessionStore.append(keyOf(sessionId), [{ type: "tag", tag: `tag-${count}` }]),
            );
          else await onBoth((each) => each.append(key, added));
          expect(await answersOf(writers[writer === 0 ? 1 : 0]), kind).toEqual(await answersOf(reference));
        }
      },
    );
    await fc.assert(property, { numRuns: sized(3, 60), endOnFailure: true });
  },
  sizedLimitMs(120_000),
);
