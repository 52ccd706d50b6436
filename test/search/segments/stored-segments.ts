import { encodeEntry } from "../../../src/core/entry-wire.ts";
import type { Metadata } from "../../../src/core/entry.ts";
import { encodeUtf8 } from "../../../src/core/utf8.ts";
import type { RowAddress } from "../../../src/record/store/index-store.ts";
import type { BuiltSegment, SegmentInfo, SegmentSet } from "../../../src/indexes/derived/segments.ts";
import type { IndexQuery } from "../../../src/indexes/search/index-port.ts";
import type { Vector } from "../../../src/core/vector.ts";
import type { ReadRows, SourceEntry } from "../../../src/indexes/search/index/engine-port.ts";

export const seed: number = 0x9e37_79b9;

/** Keeps the rows of segments for an engine, and records its reads. */
export class StoredSegments {
  readonly rows = new Map<number, Map<number, Uint8Array>>();
  readonly calls: (readonly RowAddress[])[] = [];

  constructor(readonly idStep: number = 1) {}

  readonly readRows: ReadRows = async (_, addresses) => {
    this.calls.push(addresses);
    return addresses.map(({ segment, number }) => this.rows.get(segment)?.get(number)?.slice());
  };

  /** Returns no segment for undefined. */
  store(built: BuiltSegment | undefined): SegmentInfo[] {
    if (built === undefined) return [];
    const { rows, ...summary } = built;
    const id = this.idStep * (this.rows.size + 1);
    this.rows.set(id, new Map(rows.map(({ number, bytes }) => [number, bytes])));
    return [{ ...summary, id }];
  }
}

export function setOf(segments: readonly SegmentInfo[]): SegmentSet {
  return { index: "words", seed, segments };
}

export function sourceEntry(
  contextId: string,
  sequence: number,
  timeMs: number,
  text: string,
  key: string = "",
  metadata: Metadata = [],
): SourceEntry {
  const appendedAtNs = BigInt(timeMs) * 1_000_000n + 999_999n;
  return {
    contextId,
    wire: encodeEntry({
      id: "id",
      key,
      payload: encodeUtf8(text),
      sequence,
      appendedAtNs,
      metadata,
      lamport: 1n,
    }),
  };
}

export function vectorMetadata({ model, values }: Vector): Metadata {
  return [
    ["vector", new Uint8Array(values).toBase64()],
    ["vector-model", model],
  ];
}

/** Returns a query for the ten best entries of all contexts, changed by `changes`. */
export function queryOf(words: readonly string[], changes: Partial<IndexQuery> = {}): IndexQuery {
  return {
    contexts: [{ id: "", isPrefix: true }],
    required: [],
    fromMs: undefined,
    throughMs: undefined,
    ranking: { kind: "words", words, near: true },
    limit: 10,
    ...changes,
  };
}
