/**
 * Erases recordings beside a neighbour, and beside another tenant with the same ids.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../src/client/index.ts";
import { erasedBy } from "../conversations/erasure-events.ts";
import { fileContents, patternsIn } from "../support/file-contents.ts";
import { withRepeats } from "../support/release-tier.ts";
import { scrape } from "../support/scrape.ts";
import { testSeed } from "../support/test-seed.ts";
import { patienceMs, until } from "../support/until.ts";
import { type Copy, copyOf, wordOf } from "./copies.ts";
import { type RecordingFile, recordingFiles } from "./recordings.ts";
import { storeSample } from "./samples.ts";

interface Scene {
  readonly name: string;
  readonly prefix: string;
  readonly person: Copy;
  readonly others: readonly Copy[];
}

/** An erasure takes seconds on a server that has the copies of all recordings. */
export const recordingsOfServer: number = 16;

const nameOf = ({ scenario, name }: RecordingFile): string => `${scenario}.${name}`;

/** Returns the named recordings, and in the release tier one in `stride` of the others. The seed chooses among them. */
export function recordingsWith(names: readonly string[], stride: number = 1): RecordingFile[] {
  // Only their times join the halves of the one that is left out, and a copy has other times.
  const twins = recordingFiles("twins").filter(({ name }) => name !== "openai-agents+no-text");
  const { named = [], rest = [] } = Object.groupBy([...recordingFiles(), ...twins], (file) =>
    names.includes(nameOf(file)) ? "named" : "rest",
  );
  const seed = testSeed(0);
  return withRepeats(
    named,
    rest.filter((_, at) => (at + seed) % stride === 0),
  );
}

/** `directories` returns the places of the storage's files. */
export async function forgetRecordings(
  url: string,
  files: readonly RecordingFile[],
  directories: () => Promise<readonly string[]> | readonly string[],
): Promise<void> {
  const client = createLedgerClient({ url });
  const scenes = await Array.fromAsync(files, (file) => storedScene(url, file));
  const namesInFiles = async (): Promise<string[]> => {
    const contents = (await directories()).flatMap((directory) => [...fileContents(directory).values()]);
    const found = patternsIn(
      contents,
      scenes.map(({ person }) => Buffer.from(person.word)),
    ).map(String);
    return scenes.filter(({ person }) => found.includes(person.word)).map(({ name }) => name);
  };
  expect(await namesInFiles()).not.toEqual([]);
  // A thread that is deleted before its comparison is matched by times, and a copy has other times.
  await until(
    "the catalog has caught up",
    async () => (await scrape(url)).value("converge_ledger_catalog_lag") === 0,
    20 * patienceMs,
  );
  for (const scene of scenes) await forget(client, scene);
  expect(await namesInFiles()).toEqual([]);
}

async function storedScene(url: string, file: RecordingFile): Promise<Scene> {
  const name = nameOf(file);
  const prefix = `${wordOf(name)}/`;
  const person = await copyOf(file, prefix, "same ids");
  const others = [await copyOf(file, prefix, "other ids"), await copyOf(file, `other${prefix}`, "same ids")];
  await Promise.all([person, ...others].map(({ sample }) => storeSample(url, sample)));
  return { name, prefix, person, others };
}

async function forget(client: LedgerClient, { name, prefix, person, others }: Scene): Promise<void> {
  const entriesOf = async ({ id, word }: Copy): Promise<string[]> => {
    const found = await Array.fromAsync(client.scan({ prefix: id.slice(0, id.indexOf("/") + 1) }));
    return found
      .filter(({ entry }) => entry.metadata["word"] === word || Buffer.from(entry.payload).includes(word))
      .map(({ contextId, entry }) => `${contextId}@${entry.sequence}`);
  };
  const before = await Array.fromAsync(others, entriesOf);
  const { user, twins } = await client.conversation(person.id);
  // The thread is deleted first, as an adapter does it.
  if (twins.length > 0) await client.erase(person.id, "all");
  // A gateway is an application of its own.
  const allApplications = name.startsWith("gateways.");
  const subject = user ? { user, prefix, allApplications } : { conversationId: person.id };
  const erased = await erasedBy(client, subject);
  expect(erased, name).toMatchObject({ complete: true, gaps: [] });
  expect(await entriesOf(person), name).toEqual([]);
  expect(await Array.fromAsync(others, entriesOf), name).toEqual(before);
}
