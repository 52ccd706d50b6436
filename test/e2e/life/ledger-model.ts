import { expect } from "bun:test";
import { createLedgerClient, type LedgerClient } from "../../../src/client/index.ts";
import { ErasureModel, modelUsers, outageMsMax, type SavedChats } from "../../conversations/erasure-model.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import {
  callIdsOf,
  checkEntries,
  checkList,
  checkSearchOfNotes,
  checkSearchOfChats,
  checkSums,
  type Expected,
  price,
} from "./answers.ts";
import { Auditor, type SavedCheckpoint } from "./auditor.ts";
import {
  type Change,
  contentsOf,
  type History,
  readHistory,
  unexplainedChanges,
  withErasuresOf,
} from "./history.ts";
import { type Note, Notes } from "./notes.ts";
import { sampleOf } from "./sample.ts";

/** The model at a moment to which the ledger may go back. */
export interface SavedModel {
  readonly chats: SavedChats;
  readonly notes: readonly Note[];
  readonly history: History;
  readonly checkpoints: readonly SavedCheckpoint[];
}

/** Uses a ledger through its API, and knows what it must answer. It knows nothing of where the ledger lives. */
export class LedgerModel {
  readonly auditor: Auditor;
  readonly #client: LedgerClient;
  readonly #random: SeededRandom;
  /** Apart from the choices of the work, which must not depend on what a check has seen. */
  readonly #sampling: SeededRandom;
  readonly #chats: ErasureModel;
  readonly #notes: Notes;
  /** What the work since the last check may have done to `#history`. */
  readonly #allowed = new Set<Change>();
  /** Of every turn so far, also of those that a restore or a promotion has lost. */
  readonly #words = new Set<string>();
  #history: History = new Map();

  constructor(seed: number, url: string) {
    // After a restore, a read must not wait for the writes that are lost.
    this.#client = createLedgerClient({
      url,
      readYourWrites: false,
      backoff: { firstMs: 20, maxMs: 200 },
      retryMs: outageMsMax,
      onRetry() {},
    });
    this.#random = new SeededRandom(seed, 1);
    this.#sampling = new SeededRandom(seed, 2);
    this.#chats = new ErasureModel(new SeededRandom(seed, 3), this.#client, url);
    this.#notes = new Notes(new SeededRandom(seed, 4), this.#client);
    this.auditor = new Auditor(this.#sampling, this.#client);
  }

  async begin(): Promise<void> {
    await this.#client.prices.set("small-1", price);
    await this.auditor.acceptGeneration();
    await this.auditor.acceptKey();
  }

  async append(): Promise<void> {
    this.#allowed.add("append");
    await this.#notes.append();
    await this.#notes.retry();
  }

  /** Leaves some spans in the exporter. A late one may be stored, and erased when its parent arrives. */
  async chat(steps: number): Promise<void> {
    this.#allowed.add("append").add("record erasures");
    for (let step = 0; step < steps; step += 1) await this.#chats.step(modelUsers);
  }

  /** Sends the spans that are still in the exporter. */
  async flush(): Promise<void> {
    this.#allowed.add("append").add("record erasures");
    await this.#chats.flush();
  }

  async erase(what: "entries" | "chat" | "user", { mayBeInterrupted = false } = {}): Promise<void> {
    this.#allowed.add("append").add("record erasures").add("erase");
    if (what === "entries") return await this.#notes.erase();
    if (what === "chat") return await this.#chats.eraseChat();
    const last = this.#chats.turns.findLast(({ fate }) => fate === "whole");
    const user = last?.user ?? this.#random.pick(modelUsers);
    await Promise.all(this.#chats.leave(user).map((append) => append()));
    await this.#chats.eraseCompletely(user, { mayBeInterrupted });
  }

  /** Call it after a check. */
  save(): SavedModel {
    return {
      chats: this.#chats.save(),
      notes: this.#notes.kept,
      history: this.#history,
      checkpoints: this.auditor.checkpoints,
    };
  }

  /** Call it after a check. */
  rollBack(
    { chats, notes, history, checkpoints }: SavedModel,
    { keepsErasures }: { readonly keepsErasures: boolean },
  ): void {
    this.#chats.rollBack(chats, { keepsErasures });
    this.#notes.kept = keepsErasures ? notes.filter((note) => this.#notes.kept.includes(note)) : notes;
    this.#history = keepsErasures ? withErasuresOf(history, this.#history) : history;
    if (keepsErasures) this.#allowed.add("record erasures");
    this.auditor.checkpoints = checkpoints;
  }

  /** Throws unless the ledger equals the model. No question is asked twice: the first answer must be right. */
  async check(): Promise<void> {
    const client = this.#client;
    await this.#chats.flushAllButLate();
    const history = await readHistory(client);
    expect(unexplainedChanges(this.#history, history, this.#allowed), "the changes of entries").toEqual([]);
    expect(await this.#chats.differences(), "the words of the chats").toEqual([]);
    this.#history = history;
    this.#allowed.clear();

    const entries = contentsOf(history);
    const callIds = callIdsOf(entries);
    // An erasure decides about the other members' turns in a group chat. The history holds the ledger to that decision.
    const turns = this.#chats.turns.filter(
      ({ fate, spanIds: [call = ""] }) => fate === "whole" || (fate === "open" && callIds.includes(call)),
    );
    const expected: Expected = { notes: this.#notes.kept, turns };
    checkEntries(entries, expected);
    await Promise.all([this.#checkAnswers(expected), this.auditor.check(history)]);
  }

  async #checkAnswers(expected: Expected): Promise<void> {
    const client = this.#client;
    const words = this.#wordsToSearch(expected);
    const rows = await checkList(client, expected);
    await checkSums(client, expected);
    await checkSearchOfNotes(client, expected);
    for (const word of words) await checkSearchOfChats(client, expected, rows, word);
  }

  /** Returns a word of all questions, some that are gone, and only one that is kept: a hit makes the server read its chat. */
  #wordsToSearch({ turns }: Expected): string[] {
    for (const { word, said } of this.#chats.turns) if (said.join().includes(word)) this.#words.add(word);
    const kept = turns.map(({ word }) => word).filter((word) => this.#words.has(word));
    const gone = [...this.#words].filter((word) => !kept.includes(word));
    return ["limps", ...sampleOf(this.#sampling, gone, 3), ...sampleOf(this.#sampling, kept, 1)];
  }
}
