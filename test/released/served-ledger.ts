/**
 * The tests of a ledger that a release has written and today's executable serves, whatever it was opened from.
 *
 * @module
 */

import { afterAll, beforeAll, expect, test } from "bun:test";
import { bodyOf, rpc, type Target } from "../../scripts/record-release/calls.ts";
import { contexts, entry, longSizes } from "../../scripts/record-release/content.ts";
import { issueForTenant } from "../../scripts/record-release/fill.ts";
import { embeddingFlags, untilIndexed } from "../../scripts/record-release/indexes.ts";
import { type LedgerAnswers, type Topic, topics } from "../../scripts/record-release/recording.ts";
import { stop } from "../../scripts/record-release/release.ts";
import { firstSharingRelease } from "../../scripts/record-release/shared-values.ts";
import { decodeManifest } from "../../src/indexes/derived/manifest.ts";
import { loadHasher } from "../../src/hash/load-hasher.ts";
import { type MockEndpoint, startMockEndpoint } from "../search/meaning/mock-endpoint.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { expectAnswers, expectSuccess } from "./expectations.ts";
import { filesOf, oldestIndexInUse, readJson } from "./releases.ts";

/** The release that first had a topic, unless all had it. */
const firstWith: Partial<Record<Topic, string>> = {
  erasures: "0.2.0",
  tokens: "0.2.0",
  "order cursors": "0.3.0",
  causes: "0.3.0",
  consumers: "0.3.0",
  search: "0.3.0",
  spans: "0.5.0",
  conversations: "0.5.0",
  "labelled chats": "0.6.0",
  "a long load": "0.7.0",
  "a brought token": "0.7.0",
  "shared values": firstSharingRelease,
};

/** A restored ledger signs under new names, and has a commit order of its own. */
export const lostInRestore: readonly Topic[] = ["checkpoints", "order cursors", "consumers"];

export interface Source {
  /** The ledger's folder among the release's files. */
  readonly part: "directory" | "postgres";
  readonly isRestored?: boolean;
  open(folder: string): Promise<OpenedSource>;
}

export interface OpenedSource {
  readonly data: string;
  readonly serveFlags?: readonly string[];
  readonly verifyFlags: readonly string[];
  /** Returns the values of `index_state.manifest`. */
  manifests(): Promise<Uint8Array[]>;
}

export function testServedLedger(version: string, source: Source): void {
  const isAtLeast = (first: string): boolean => Bun.semver.order(version, first) >= 0;
  const keepsIndexes = isAtLeast(oldestIndexInUse) && !source.isRestored;
  const stack = new AsyncDisposableStack();
  let folder: string;
  let answers: LedgerAnswers;
  let opened: OpenedSource;
  let storedSegments: string[];
  let endpoint: MockEndpoint;
  let server: ServerProcess;
  let target: Target;

  beforeAll(async () => {
    folder = `${stack.use(await filesOf(version)).path}/${source.part}`;
    answers = readJson(`${folder}/answers.json`) as LedgerAnswers;
    opened = await source.open(folder);
    if (keepsIndexes) storedSegments = await segmentsOf(opened);
    endpoint = stack.use(startMockEndpoint());
    const flags = [...answers.flags, ...(opened.serveFlags ?? []), ...embeddingFlags(endpoint)];
    server = stack.use(await startServerProcess({ data: opened.data, flags }));
    target = { url: server.url, token: answers.adminToken };
  });
  afterAll(() => stack.disposeAsync());

  test("the commands that filled it can run again", async () => {
    for (const command of answers.commands) await expectSuccess(folder, command, target);
  });

  for (const topic of topics) {
    if (!isAtLeast(firstWith[topic] ?? version) || (source.isRestored && lostInRestore.includes(topic)))
      continue;
    test(`it answers as the release did: ${topic}`, async () => {
      if (topic === "search" || topic === "causes") await untilIndexed(target);
      expect(answers.exchanges[topic]).not.toBeEmpty();
      await expectAnswers(target, answers.exchanges[topic] ?? []);
    });
  }

  if (keepsIndexes)
    test("the searches have used the stored indexes", async () => {
      expect(storedSegments).not.toBeEmpty();
      expect(await segmentsOf(opened)).toEqual(expect.arrayContaining(storedSegments));
      expect(new Set(endpoint.inputs), "only the question is embedded").toEqual(new Set(["dog"]));
    });

  if (isAtLeast("0.3.0"))
    test("a new token counts towards the stored usage of its prefix", async () => {
      const list = rpc("LedgerService/ListContexts", { prefix: "converge-ledger/usage/prefix/" });
      await bodyOf({ ...target, token: answers.tenantToken }, issueForTenant);
      expect(await bodyOf(target, list)).toMatchObject({ contexts: [{}] });
    });

  test("an append continues the history that the release has signed", async () => {
    const appended = await bodyOf(
      target,
      rpc("ContextService/Append", { contextId: contexts.long, ...entry("k", "new") }),
    );
    const next = String(longSizes.last + 1);
    expect(appended).toMatchObject({ entry: { sequence: next, lamport: next } });
    if (source.isRestored) return;
    for (const [name, log] of Object.entries({
      context: { contextId: contexts.long },
      node: { nodeLog: true },
    })) {
      const { checkpoint } = await bodyOf<{ checkpoint: string }>(
        target,
        rpc("IntegrityService/GetCheckpoint", log),
      );
      await Bun.write(`${folder}/${name}.new`, checkpoint);
      const both = ["--old", `${name}.checkpoint`, "--new", `${name}.new`];
      await expectSuccess(folder, ["verify", ...both, "--key", `${name}.vkey`], target);
    }
  });

  test("the server has logged no error, and everything verifies after its stop", async () => {
    await stop(server);
    expect(server.stderr()).not.toContain('"level":"error"');
    await expectSuccess(folder, ["verify", ...opened.verifyFlags]);
  });
}

/** A rebuilt index has another seed, and a rebuilt segment another id. Segments of words are replaced one by one. */
async function segmentsOf(opened: OpenedSource): Promise<string[]> {
  const hasher = await loadHasher();
  return (await opened.manifests()).flatMap((bytes) => {
    const manifest = decodeManifest(bytes, hasher);
    const isKept = manifest?.definition.derivation.includes("model") === true;
    return manifest?.segments.map(({ id }) => `${manifest.seed} ${isKept ? id : "words"}`) ?? [];
  });
}
