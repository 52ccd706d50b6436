import { expect, test } from "bun:test";
import type { SegmentInfo, SequenceRange } from "../../../src/indexes/derived/segments.ts";
import { createEngine } from "../../../src/indexes/search/segments/engine.ts";
import { headerRow } from "../../../src/indexes/search/segments/format.ts";
import { Header } from "../../../src/indexes/search/segments/format/header.ts";
import { PlainScan } from "../plain-scan.ts";
import { type PlacedEntry, RandomLedger } from "./random-ledger.ts";
import { storedHashes } from "./stored-hashes.ts";
import { seed, setOf, sourceEntry, StoredSegments } from "./stored-segments.ts";

interface Held {
  readonly info: SegmentInfo;
  readonly entries: readonly PlacedEntry[];
}

const runs = process.env["CONVERGE_LEDGER_TEST_LONG"] === "1" ? 12 : 2;
const roundEntries = 160;
/** With these a segment has several rows, and can be patched. */
const manyWords = Array.from({ length: 14_000 }, (_, word) => 100_000 + word).join(" ");

/**
 * Turns a third of the entries into spans. Each revises the messages of an earlier one, whatever its context is: it may drop one, adds
 * one, and may give another as instructions. So bases form chains and trees, and a word changes between said, instructed and absent.
 */
function withRevisions(ledger: RandomLedger): PlacedEntry[] {
  const text = (): string => Array.from({ length: 100 }, () => ledger.word()).join(" ");
  const histories = Array.from({ length: 3 }, () => Array.from({ length: 10 }, text));
  return ledger.entries.map((entry, index) => {
    const { contextId, sequence, timeMs } = entry;
    if (index % roundEntries === 0)
      return { ...sourceEntry(contextId, sequence, timeMs, manyWords), sequence, timeMs };
    if (ledger.below(3) > 0) return entry;
    const earlier = ledger.pick(histories.slice(-ledger.pick([1, 4, histories.length])));
    const history = [...earlier.toSpliced(ledger.below(12), 1), text()];
    histories.push(history);
    const instructed = ledger.below(2 * history.length);
    const messages = history.map((content, at) => ({ role: at === instructed ? "system" : "user", content }));
    const span = {
      resource: {},
      scope: {},
      attributes: { "gen_ai.input.messages": JSON.stringify(messages) },
    };
    return { ...sourceEntry(contextId, sequence, timeMs, JSON.stringify(span), "span"), sequence, timeMs };
  });
}

/** The segments of an index, each with the entries that it should have. */
class Index {
  /** Ids are far apart, as random ones are, so that no edition has the id of another segment. */
  readonly stored = new StoredSegments(10_000);
  readonly engine: ReturnType<typeof createEngine>;
  held: Held[] = [];
  /** Counts only the erasures that met a segment with deltas. */
  readonly erasures = { patched: 0, rewritten: 0 };

  constructor(cacheBytes: number, windowPostings: number) {
    this.engine = createEngine(this.stored.readRows, { cacheBytes, windowPostings });
  }

  async append(entries: readonly PlacedEntry[], allowsDeltas: boolean): Promise<void> {
    const built = await this.engine.build(seed, entries, allowsDeltas);
    this.held.push(...this.stored.store(built).map((info) => ({ info, entries })));
  }

  async merge(sources: readonly Held[], without: readonly SequenceRange[] = []): Promise<void> {
    const merged = await this.engine.merge(setOf(sources.map(({ info }) => info)), without, true);
    const entries = entriesOf(sources, without);
    expect(merged).toEqual(await this.engine.build(seed, entries, true));
    this.#replace(sources, this.stored.store(merged), entries);
  }

  async erase(ranges: readonly SequenceRange[]): Promise<void> {
    const holders = await this.engine.holders(setOf(this.held.map(({ info }) => info)), ranges);
    for (const source of this.held.filter(({ info }) => holders.includes(info.id))) {
      const rows = this.stored.rows.get(source.info.id);
      const patch = await this.engine.patch(setOf([source.info]), ranges);
      if (Header.parse(rows?.get(headerRow) ?? new Uint8Array(0))?.deltas.count !== 0)
        this.erasures[patch === undefined ? "rewritten" : "patched"] += 1;
      if (patch === undefined) await this.merge([source], ranges);
      else {
        for (const { number, bytes } of patch.rows) rows?.set(number, bytes);
        const entries = entriesOf([source], ranges);
        this.#replace([source], [{ ...source.info, holes: patch.holes }], entries);
        const [fresh] = this.stored.store(await this.engine.build(seed, entries));
        expect(storedHashes(rows)).toEqual(storedHashes(this.stored.rows.get(fresh?.id ?? 0)));
      }
    }
  }

  #replace(sources: readonly Held[], infos: readonly SegmentInfo[], entries: readonly PlacedEntry[]): void {
    this.held = this.held.filter((each) => !sources.includes(each));
    this.held.push(...infos.map((info) => ({ info, entries })));
  }
}

function entriesOf(held: readonly Held[], without: readonly SequenceRange[] = []): PlacedEntry[] {
  const isErased = ({ contextId, sequence }: PlacedEntry): boolean =>
    without.some(
      (range) => range.contextId === contextId && range.from <= sequence && sequence <= range.through,
    );
  return held.flatMap(({ entries }) => entries.filter((entry) => !isErased(entry)));
}

async function expectPlainAnswers({ engine, held }: Index, ledger: RandomLedger): Promise<void> {
  const set = setOf(held.map(({ info }) => info));
  const scan = new PlainScan(entriesOf(held));
  const queries = Array.from({ length: 12 }, () => ({
    ...ledger.query(),
    outsideInstructions: ledger.below(3) === 0,
  }));
  const answers = await Promise.all(queries.map((query) => engine.find(set, query)));
  for (const [at, query] of queries.entries()) {
    expect(answers[at]).toEqual(await scan.find(query));
    const words = Array.from({ length: 8 }, () => ledger.word());
    expect(await engine.statistics(set, query, words)).toEqual(await scan.statistics(query, words));
  }
}

test.each(Array.from({ length: runs }, (_, run) => run + 1))(
  "deltas answer as a plain scan does through appends, merges and erasures, and keep no erased word (seed %d)",
  async (start) => {
    const ledger = new RandomLedger(start, 60, 3 * roundEntries);
    const entries = withRevisions(ledger);
    const index = new Index(ledger.pick([0, 1e6]), ledger.pick([64, 65_536]));
    for (let from = 0; from < entries.length; from += roundEntries) {
      const middle = from + roundEntries / 2;
      await index.append(entries.slice(from, middle), true);
      await index.append(entries.slice(middle, from + roundEntries), ledger.below(2) === 0);
      await index.merge(index.held.slice(-1 - ledger.pick([1, 2])));
      for (let erasure = 0; erasure < 6; erasure += 1) {
        const { contextId, sequence } = ledger.pick(entriesOf(index.held));
        await index.erase([{ contextId, from: sequence, through: sequence + ledger.pick([0, 0, 5]) }]);
      }
      await expectPlainAnswers(index, ledger);
    }
    expect(index.erasures.patched).toBeGreaterThan(0);
    expect(index.erasures.rewritten).toBeGreaterThan(0);
  },
);
