/**
 * Forgets people as docs/guide/erasure.md says. An erasure is repeated only where the manual asks for that.
 *
 * @module
 */

import { IncompleteErasureError, type LedgerClient, readFailure } from "../../src/client/index.ts";
import { SeededRandom } from "../../src/server/demo/random.ts";
import { until } from "../../test/support/until.ts";
import { median } from "../bench/measure/statistics.ts";
import { patienceMs } from "./applications.ts";
import type { Crowd } from "./crowd.ts";
import type { Journal } from "./journal.ts";
import type { Outages } from "./outages.ts";
import { type Chat, isStored, isTraced, type Person } from "./truth.ts";

/** An erasure that takes longer has failed. */
const erasureMsMax = 600_000;

export interface ForgettingSettings {
  readonly seed: number;
  readonly ledger: LedgerClient;
  readonly outages: Outages;
  readonly crowd: Crowd;
  readonly journal: Journal;
  readonly upgradeBegun: Promise<void>;
  /** Resolves when all servers are new. */
  readonly upgraded: Promise<void>;
}

export class Forgetting {
  readonly #settings: ForgettingSettings;
  readonly #random: SeededRandom;
  readonly #requests: Promise<void>[] = [];
  /** The seconds until the first report for each person, if one version has served all that time. */
  readonly #seconds = { before: [] as number[], after: [] as number[] };

  constructor(settings: ForgettingSettings) {
    this.#settings = settings;
    this.#random = new SeededRandom(`${settings.seed} forgetting`);
  }

  /** Chooses a person, and resolves when their erasure is being sent. */
  async begin(moment: "in a turn" | "any"): Promise<void> {
    const { crowd, journal } = this.#settings;
    const candidates = moment === "any" ? crowd.chats : [...crowd.answering.keys()];
    const known = candidates.filter(({ person }) => !person.isForgotten);
    const person = known[Math.floor(this.#random.fraction() * known.length)]?.person;
    if (person === undefined) return;
    person.isForgotten = true;
    // A turn that has not reached the model might begin after the erasure, and would rightly stay.
    const hasBegun = ({ turns }: Chat): boolean => turns.at(-1)?.calls.length !== 0;
    await until(
      "the person's turns have begun",
      () => this.#answeringChats(person).every(hasBegun),
      patienceMs,
    );
    const request = this.#forget(person).catch((error: unknown) =>
      journal.differ(`the erasure of ${person.id} has failed: ${String(error)}`),
    );
    this.#requests.push(request);
  }

  async finish(): Promise<void> {
    await Promise.all(this.#requests);
  }

  timesText(): string {
    const texts = Object.entries(this.#seconds).map(([when, seconds]) => {
      const each = seconds.map((value) => value.toFixed(1)).join(", ");
      return `${seconds.length === 0 ? "none" : `${median(seconds).toFixed(1)} s (${each})`} ${when} the upgrade`;
    });
    return `the median erasure: ${texts.join("; ")}`;
  }

  async #forget(person: Person): Promise<void> {
    const { crowd, journal, upgradeBegun, upgraded } = this.#settings;
    const running = this.#answeringChats(person);
    const answers = running.flatMap((chat) => crowd.answering.get(chat) ?? []);
    const meetsOldServer = this.#hasOldServer();
    // A chat's first trace may arrive between the erasure's plan and its end.
    const isExporting = crowd.chats.some(
      (chat) =>
        chat.person === person && isTraced(chat) && Date.now() - (chat.turns[0]?.startedMs ?? 0) < patienceMs,
    );
    journal.count("people forgotten");
    journal.count("  of them in mid-turn", Number(running.length > 0));
    journal.record(`forgetting ${person.id}; running: ${running.map(({ id }) => id).join(", ")}`);
    const startMs = Date.now();
    const isComplete = await this.#erase(person, meetsOldServer || running.some(isStored) || isExporting);
    const seconds = (Date.now() - startMs) / 1000;
    if (!meetsOldServer) this.#seconds.after.push(seconds);
    else if (Bun.peek.status(upgradeBegun) === "pending") this.#seconds.before.push(seconds);
    if (meetsOldServer) journal.count("  erased again after the upgrade");
    else if (running.some(({ application }) => application === "graph"))
      journal.count("  erased again after a running graph");
    else if (!isComplete) journal.count("  erased again after an incomplete report");
    else return;
    await Promise.all([upgraded, ...answers]);
    await this.#erase(person, false);
  }

  async #erase(person: Person, mayBeIncomplete: boolean): Promise<boolean> {
    const { ledger, outages, journal } = this.#settings;
    const { id } = person;
    const hasLackedNode = outages.watch();
    const startMs = Date.now();
    try {
      const options = { allApplications: true, signal: AbortSignal.timeout(erasureMsMax) } as const;
      const { conversations, stays, otherUsers } = await ledger.eraseUser(id, options);
      journal.countHighest("  seconds of the slowest erasure", Math.ceil((Date.now() - startMs) / 1000));
      journal.record(
        `erased ${id}: ${JSON.stringify({ conversations: conversations.map((chat) => chat.id), stays })}`,
      );
      if (otherUsers.length > 0)
        journal.differ(`the erasure of ${id} names other users: ${otherUsers.join(", ")}`);
      return true;
    } catch (error) {
      const { code } = readFailure(error);
      if (hasLackedNode() && code === "UNAVAILABLE") {
        journal.record(`incomplete for ${id} without a node: ${String(error)}`);
        journal.count("  erased again after a node was away");
        await outages.untilOver();
        return await this.#erase(person, mayBeIncomplete);
      }
      if (!(error instanceof IncompleteErasureError && mayBeIncomplete)) throw error;
      journal.record(`incomplete for ${id}: ${error.message}`);
      return false;
    }
  }

  #hasOldServer(): boolean {
    return Bun.peek.status(this.#settings.upgraded) === "pending";
  }

  #answeringChats(person: Person): Chat[] {
    return [...this.#settings.crowd.answering.keys()].filter((chat) => chat.person === person);
  }
}
