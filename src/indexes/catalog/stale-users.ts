/**
 * Tells whose the stale contexts can be, so that a question about a user waits for no other chats. All questions share each result
 * until one of its contexts changes.
 *
 * @module
 */

import { shares } from "../../core/memory-shares.ts";
import type { ReadingCall } from "../../readers/ledger-port.ts";
import type { StaleMark } from "../../record/store/catalog-store.ts";
import { inLanes } from "../../system/in-lanes.ts";
import { singleFlight } from "../../system/tasks/serial.ts";
import { timeSlices } from "../derived/time-slices.ts";
import type { CatalogParts } from "./catalog-parts.ts";
import type { CatalogWriter, Snapshot } from "./catalog-writer.ts";
import { ContextNames, type Watch } from "./context-names.ts";
import type { Keys } from "./keys.ts";
import { NameScans } from "./name-scans.ts";
import { type Covered, coveredBy, type SearchLookUps, searchLookUps, UserSearch } from "./possible-users.ts";
import { Rounds } from "./rounds.ts";
import { RowPort } from "./row-port.ts";

interface Finding {
  readonly mark: StaleMark;
  /** It has all changes that were marked up to this version of the catalog. */
  version: number;
  readonly covered: Promise<Covered | undefined>;
  readonly watches: ReadonlyMap<string, Watch>;
  /** An estimate of its size. */
  bytes: number;
  /** As `UserSearch.run`. It never rejects. */
  readonly users: Promise<readonly number[] | undefined>;
}

/** All that is known of one build of the catalog. */
interface Memory {
  readonly seed: number;
  /** Marks up to this version may be of changed attribute names, with which any entry may name another user. */
  readonly renamedIn: number;
  readonly keys: Keys;
  readonly names: ContextNames;
  readonly findings: Map<string, Finding>;
  /** `names` knows of the changes up to this position of the feed. */
  position: string;
  /** Of the catalog at that position. */
  version: number;
  /** The findings that were needed since the last pruning. */
  needed: number;
  /** An estimate of the size of the findings. */
  bytes: number;
}

const findingBytes = 600;
const contextBytes = 100;
/** The part of the memory from which on findings are looked through. The rest is for the next question. */
const prunedFrom = 0.75;
/** After more changes than these, any context counts as changed. */
const feedPagesMax = 8;
/** With reading threads, so many searches run side by side, and share their tasks. */
const sharingLanes = 16;

export class StaleUsers {
  /** Learns of all changes that are marked. Rejects with StoreError or LedgerError. */
  readonly follow: () => Promise<void> = singleFlight(() => this.#follow());
  readonly #parts: CatalogParts;
  readonly #writer: CatalogWriter;
  readonly #call: ReadingCall;
  readonly #scans: NameScans;
  readonly #lookUps: SearchLookUps;
  #memory: Memory | undefined;
  /** Of the last two questions. */
  #askedMs = { earlier: -Infinity, last: -Infinity };
  #nextQuestion = Promise.withResolvers<void>();

  /** `stopped` ends all reads. */
  constructor(parts: CatalogParts, writer: CatalogWriter, stopped: AbortSignal) {
    this.#parts = parts;
    this.#writer = writer;
    const { threads, attributeNames, clock } = parts;
    const rounds = new Rounds(clock);
    const ledger: ReadingCall["ledger"] = {
      get: (request, signal) => rounds.track(parts.ledger.get(request, signal)),
      list: (range) => rounds.track(parts.ledger.list(range)),
    };
    const hold = (bytes: number): unknown => bytes > 0 && stopped.throwIfAborted();
    // Questions wait for these tasks. A background thread would also compile the readers once more.
    this.#call = {
      ledger,
      threads,
      attributeNames,
      signal: stopped,
      pause: timeSlices(clock),
      hold,
    };
    this.#lookUps = searchLookUps(parts.store, rounds);
    this.#scans = new NameScans(this.#call, rounds);
  }

  noteQuestion(): void {
    this.#askedMs = { earlier: this.#askedMs.last, last: this.#parts.clock.monotonicMs() };
    this.#nextQuestion.resolve();
    this.#nextQuestion = Promise.withResolvers();
  }

  /** Waits until two questions about users have come within the time. A single one is no sign of further ones. */
  async untilWanted(withinMs: number): Promise<void> {
    while (this.#parts.clock.monotonicMs() - this.#askedMs.earlier > withinMs)
      await this.#nextQuestion.promise;
  }

  /**
   * Tells for each mark if its row can name one of the users once it is read again. Call `follow` first. Without room for a further
   * finding, or after `signal`, the answer is true. Changes after the version `target` may be ignored, so that a question which is
   * asked again gets further, however much the chats go on.
   */
  async mayBeOf(
    users: readonly string[],
    marks: readonly StaleMark[],
    signal: AbortSignal,
    target: number,
  ): Promise<boolean[]> {
    const memory = this.#memory;
    if (memory === undefined) return marks.map(() => true);
    const wanted = new Set(users.map((user) => memory.keys.user(user)));
    // The target may be of an earlier build, whose versions a failover has taken back.
    const version = Math.min(target, memory.version);
    const { lanes, threads } = this.#parts;
    return await inLanes(
      marks,
      threads === undefined ? lanes : Math.max(lanes, sharingLanes),
      async (mark) => {
        const found =
          signal.aborted || mark.first > target || mark.first <= memory.renamedIn
            ? undefined
            : await this.#findingOf(memory, mark, version)?.users;
        return found?.some((user) => wanted.has(user)) ?? true;
      },
    );
  }

  #findingOf(memory: Memory, mark: StaleMark, target: number): Finding | undefined {
    const lookUps = this.#lookUps;
    const { keys, names, findings } = memory;
    const known = findings.get(mark.id);
    const hasSameRow = known?.mark.first === mark.first;
    if (hasSameRow && (known.version >= target || isUnchanged(known, mark))) {
      known.version = Math.max(known.version, target);
      return known;
    }
    memory.needed += 1;
    if (isFilled(memory, 1)) return undefined;
    const covered = hasSameRow
      ? known.covered
      : lookUps.storedRow(mark.id).then((stored) => coveredBy(stored, keys));
    const port = new RowPort(this.#call);
    const search = new UserSearch({ lookUps, keys, names, port }, mark.id);
    const run = async (): Promise<number[] | undefined> => {
      using _ = port;
      const row = await covered;
      const users = await search.run(row);
      const contexts = search.watches.size + (row?.members.length ?? 0) + (row?.probed.length ?? 0);
      const bytes = findingBytes + contextBytes * contexts;
      memory.bytes += bytes - finding.bytes;
      finding.bytes = bytes;
      return users;
    };
    // The reading of the row meets the failure too, and reports it.
    const finding: Finding = {
      mark,
      version: target,
      covered,
      bytes: known?.bytes ?? 0,
      watches: search.watches,
      users: run().catch(() => undefined),
    };
    findings.set(mark.id, finding);
    return finding;
  }

  async #follow(): Promise<void> {
    const now = await this.#writer.snapshot();
    const { version = 0, markedIn = 0 } = now?.manifest.attributeNames ?? {};
    await this.#parts.attributeNames?.reach(version);
    const memory = this.#memory;
    if (now === undefined || memory?.seed !== now.manifest.seed || memory.renamedIn !== markedIn) {
      this.#memory = now && emptyMemory(now, this.#scans);
      return;
    }
    const { position } = now.manifest;
    for (let [after, pages] = [memory.position, 0]; after !== position; pages += 1) {
      const page = pages < feedPagesMax ? await this.#parts.feed.replay(after) : undefined;
      memory.names.noteChanges(page?.contextIds);
      after = page === undefined || page.behind === 0 ? position : page.position;
    }
    memory.position = position;
    memory.version = now.version;
    // A backlog that fills the memory must not be looked through for each question.
    if (isFilled(memory, prunedFrom) && memory.needed >= memory.findings.size / 8) await this.#prune(memory);
  }

  /** Forgets the contexts that were read since their findings. */
  async #prune(memory: Memory): Promise<void> {
    const { findings, names } = memory;
    memory.needed = 0;
    const marks = await this.#parts.store.marksOf([...findings.keys()]);
    const firsts = new Map(marks.map(({ id, first }) => [id, first]));
    for (const [id, { mark }] of findings) if (firsts.get(id) !== mark.first) findings.delete(id);
    memory.bytes = findings.values().reduce((sum, { bytes }) => sum + bytes, 0);
    names.keepOnly(new Set(findings.values().flatMap(({ watches }) => watches.keys())));
  }
}

function isUnchanged({ mark, watches }: Finding, now: StaleMark): boolean {
  return mark.last === now.last && !watches.values().some((each) => each.hasChanged);
}

function emptyMemory(
  { keys, version, manifest: { seed, position, attributeNames } }: Snapshot,
  scans: NameScans,
): Memory {
  const renamedIn = attributeNames?.markedIn ?? 0;
  const names = new ContextNames(keys, scans);
  return { seed, renamedIn, keys, position, version, names, findings: new Map(), needed: 0, bytes: 0 };
}

function isFilled({ bytes, names }: Memory, part: number): boolean {
  return bytes + names.bytes >= part * shares.staleUsersBytes;
}
