// The previous release uses indexes from which this checkout has erased in place, and a storage that it has compacted.
import { expect, test } from "bun:test";
import type { Target } from "../../../scripts/record-release/calls.ts";
import { entry } from "../../../scripts/record-release/content.ts";
import { append } from "../../../scripts/record-release/fill.ts";
import { embeddingFlags, untilIndexed } from "../../../scripts/record-release/indexes.ts";
import { type Release, stop } from "../../../scripts/record-release/release.ts";
import { decodeManifest } from "../../../src/indexes/derived/manifest.ts";
import { loadHasher } from "../../../src/hash/load-hasher.ts";
import { startMockEndpoint } from "../../search/meaning/mock-endpoint.ts";
import { completeAnswer } from "../expectations.ts";
import { current, previous } from "./releases.ts";
import { describeWaysBack, type Storage } from "./ways-back.ts";

const [large, short] = ["app/notes/large", "app/notes/short"];

/** Enough words for a segment of several rows. The first three entries are about a puppy. */
const largeEntries = Array.from({ length: 900 }, (_, index) => {
  const words = Array.from({ length: 30 }, (_, word) => `w${index}x${word}`).join(" ");
  return index < 3 ? entry("pet", `puppy ${words}`) : entry("other", words);
});

async function whileServing(
  release: Release,
  storage: Storage,
  work: (server: Target) => Promise<void>,
): Promise<void> {
  using endpoint = startMockEndpoint();
  await using server = await release.serve(storage.data, [
    ...storage.storeFlags,
    ...embeddingFlags(endpoint),
  ]);
  await untilIndexed(server);
  await work(server);
  await stop(server);
  expect(server.stderr()).not.toMatch(/"level":"error"|damaged/);
  await release.run(["verify", ...storage.verifyFlags]);
}

/** Searches by a word, by a key alone, and by meaning. */
async function expectPuppies(server: Target, sequences: readonly number[]): Promise<void> {
  for (const query of ["q=puppy&meaning=false", "key=pet", "q=dog&meaning=true&key=pet"]) {
    const path = `/v1/search?prefix=app/&near=false&${query}`;
    const { hits } = (await completeAnswer(server, { path })).body as Hits;
    expect(hits.map(({ context, sequence }) => `${context}@${sequence}`).toSorted(), query).toEqual(
      sequences.map((sequence) => `${large}@${sequence}`),
    );
  }
}

interface Hits {
  readonly hits: readonly { readonly context: string; readonly sequence: number }[];
}

describeWaysBack("the erasures", {
  async write(storage, _folder, backUp) {
    {
      // The next run then puts all entries into one segment.
      await using server = await current.serve(storage.data, [...storage.storeFlags, "--index", "none"]);
      await append(server, large, largeEntries);
      await append(server, short, [entry("pet", "another puppy")]);
      await stop(server);
    }
    await whileServing(current, storage, async (server) => {
      for (const erased of [`${large}@1`, short]) await current.run(["erase", erased, "--yes"], server);
      await current.run(["compact"], server);
      await backUp(server);
    });
    const hasher = await loadHasher();
    const segments = (await storage.manifests()).flatMap(
      (bytes) => decodeManifest(bytes, hasher)?.segments ?? [],
    );
    expect(segments.filter(({ holes = 0 }) => holes > 0)).not.toBeEmpty();
  },

  tests(ledger) {
    test("it finds no erased entry, and erases another", () =>
      whileServing(previous, ledger().storage, async (server) => {
        await expectPuppies(server, [2, 3]);
        await previous.run(["erase", `${large}@2`, "--yes"], server);
        await expectPuppies(server, [3]);
      }));

    test("after another upgrade, all of them stay erased", () =>
      whileServing(current, ledger().storage, (server) => expectPuppies(server, [3])));
  },
});
