/**
 * Tells whose the stale contexts can be, so that a question about a user waits for no other chats. All questions share each result
 * until one of its contexts changes.
 *
 * @module
 */

import { gauge } from "../../core/memory-gauge.ts";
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
import { type Covered, coveredBy, UserSearch } from "./possible-users.ts";
import { RowPort } from "./row-port.ts";

interface Finding {
  readonly mark: StaleMark;
  readonly covered: Promise<Covered | undefined>;
  readonly watches: ReadonlyMap<string, Watch>;
  /** As `UserSearch.run`. It never rejects. */
  readonly users: Promise<readonly number[] | undefined>;
}

/** All that is known of one build of the catalog. */
interface Memory {
  readonly seed: number;
  readonly keys: Keys;
  readonly names: ContextNames;
  readonly findings: Map<string, Finding>;
  /** `names` knows of the changes up to this position of the feed. */
  position: string;
  /** The findings that were ever made, and an estimate of their size. */
  made: number;
  bytes: number;
}

const findingBytes = 600;
const contextBytes = 200;
/** After more changes than these, any context counts as changed. */
const feedPagesMax = 8;

export class StaleUsers {
  /** Learns of all changes that are marked. Rejects with StoreError or LedgerError. */
  readonly follow: () => Promise<void> = singleFlight(() => this.#follow());
  readonly #parts: CatalogParts;
  readonly #writer: CatalogWriter;
  readonly #call: ReadingCall;
  #memory: Memory | undefined;
  #askedMs = -Infinity;
  #nextQuestion = Promise.withResolvers<void>();

  /** `stopped` ends all reads. */
  constructor(parts: CatalogParts, writer: CatalogWriter, stopped: AbortSignal) {
    this.#parts = parts;
    this.#writer = writer;
    const hold = (): void => stopped.throwIfAborted();
    this.#call = { ledger: parts.ledger, signal: stopped, pause: timeSlices(parts.clock), hold };
    gauge.whenShort(() => {
      this.#memory = undefined;
    });
  }

  noteQuestion(): void {
    this.#askedMs = this.#parts.clock.monotonicMs();
    this.#nextQuestion.resolve();
    this.#nextQuestion = Promise.withResolvers();
  }

  /** Waits for a question about a user, unless one has come within the time. */
  async untilWanted(withinMs: number): Promise<void> {
    if (this.#parts.clock.monotonicMs() - this.#askedMs > withinMs) await this.#nextQuestion.promise;
  }

  /**
   * Tells for each mark if its row can name one of the users once it is read again. Call `follow` first. Without room for a further
   * finding, or after `signal`, the answer is true.
   */
  async mayBeOf(
    users: readonly string[],
    marks: readonly StaleMark[],
    signal: AbortSignal,
  ): Promise<boolean[]> {
    const memory = this.#memory;
    if (memory === undefined) return marks.map(() => true);
    const wanted = new Set(users.map((user) => memory.keys.user(user)));
    return await inLanes(marks, this.#parts.lanes, async (mark) => {
      const found = signal.aborted ? undefined : await this.#findingOf(memory, mark)?.users;
      return found?.some((user) => wanted.has(user)) ?? true;
    });
  }

  #findingOf(memory: Memory, mark: StaleMark): Finding | undefined {
    const { store } = this.#parts;
    const { keys, names, findings } = memory;
    const known = findings.get(mark.id);
    const hasSameRow = known?.mark.first === mark.first;
    if (
      hasSameRow &&
      known.mark.last === mark.last &&
      !known.watches.values().some((each) => each.hasChanged)
    )
      return known;
    if (isFull(memory)) return undefined;
    const covered = hasSameRow ? known.covered : coveredBy(store, keys, mark.id);
    const port = new RowPort(this.#call);
    const search = new UserSearch({ store, keys, names, port }, mark.id);
    const run = async (): Promise<number[] | undefined> => {
      using _ = port;
      const row = await covered;
      const users = await search.run(row);
      const contexts = search.watches.size + (row?.members.length ?? 0) + (row?.probed.length ?? 0);
      if (!hasSameRow) memory.bytes += findingBytes + contextBytes * contexts;
      return users;
    };
    // The reading of the row meets the failure too, and reports it.
    const finding = { mark, covered, watches: search.watches, users: run().catch(() => undefined) };
    findings.set(mark.id, finding);
    memory.made += 1;
    return finding;
  }

  async #follow(): Promise<void> {
    const now = await this.#writer.snapshot();
    const memory = this.#memory;
    if (now === undefined || memory?.seed !== now.manifest.seed || (await this.#isSpent(memory))) {
      this.#memory = now && emptyMemory(now);
      return;
    }
    const { position } = now.manifest;
    for (let [after, pages] = [memory.position, 0]; after !== position; pages += 1) {
      const page = pages < feedPagesMax ? await this.#parts.feed.replay(after) : undefined;
      memory.names.noteChanges(page?.contextIds);
      after = page === undefined || page.behind === 0 ? position : page.position;
    }
    memory.position = position;
  }

  /** A backlog that is larger than the memory must not be examined again for each question. */
  async #isSpent(memory: Memory): Promise<boolean> {
    return isFull(memory) && memory.made > 2 * (await this.#parts.store.countMarks());
  }
}

function emptyMemory({ keys, manifest: { seed, position } }: Snapshot): Memory {
  return { seed, keys, position, names: new ContextNames(keys), findings: new Map(), made: 0, bytes: 0 };
}

function isFull({ bytes, names }: Memory): boolean {
  return bytes + names.bytes >= shares.staleUsersBytes;
}
