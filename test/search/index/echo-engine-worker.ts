/** Entry file of a Worker whose engine only shows what has reached it. */

import { SegmentError } from "../../../src/indexes/derived/segments.ts";
import type { IndexEngine, ReadRows } from "../../../src/indexes/search/index/engine-port.ts";
import { serveEngine } from "../../../src/indexes/search/index/engine-worker-server.ts";

serveEngine((readRows: ReadRows): IndexEngine => {
  const summary = { entries: 0, bytes: 0, firstMs: 0, lastMs: 0 };
  let calls = 0;
  return {
    build: async (_, entries) => ({
      ...summary,
      rows: entries.map(({ contextId, wire }) => ({ number: Number(contextId), bytes: wire })),
    }),
    buildUnstored: () =>
      new Promise(() =>
        setTimeout(() => {
          throw new Error("a mistake");
        }),
      ),
    async merge({ index, segments }) {
      const rows = await readRows(
        index,
        segments.map(({ id }) => ({ segment: id, number: 0 })),
      );
      return {
        ...summary,
        rows: rows.map((bytes, at) => {
          if (bytes === undefined) throw new SegmentError(segments[at]?.id ?? 0);
          return { number: bytes.buffer.byteLength, bytes };
        }),
      };
    },
    holders: () => new Promise(() => {}),
    patch: async () => undefined,
    contents: async () => [],
    lastSequence: async () => (calls += 1),
    async statistics(_, { share }, words) {
      const selected = (await share?.select(words)) ?? [];
      return { entries: Number(share?.version), length: 0, frequencies: selected.map(Number) };
    },
    find: () => Promise.reject(new RangeError("too far")),
    ranges: async () => undefined,
    histogram: async () => ({ counts: [], isCut: false }),
    forgetTexts: async () => {},
    release: async () => {},
  };
});
