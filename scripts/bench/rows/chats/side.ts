/**
 * An application with a ledger of its own.
 *
 * @module
 */

import { createLedgerClient, type LedgerClient } from "../../../../src/client/index.ts";
import type { Command, Reply, Storage } from "../../../../test/adapters/ai-sdk/bench-application.ts";
import { frameworksFolder, installFrameworks } from "../../../steps/install.ts";
import { cpuDuring } from "../../measure/cpu-during.ts";
import { indexProgress } from "../../measure/search-index.ts";
import { type Ledger, startDefaultLedger } from "../../peers/ledger.ts";
import type { Bench } from "../../run/bench.ts";
import { type Child, startChild } from "../../run/child.ts";
import { catchUp } from "../catalog/filled-month.ts";

export type Phase = "serverLoad" | "serverStore" | "applicationLoad" | "applicationStore";
/** The milliseconds of CPU for one turn, and its entries. */
export type Costs = Record<Phase | "entries", number>;

const tokensPerSecond = 50;

const program = `${frameworksFolder}/ai-sdk/bench-application.ts`;
/** A new server spends more time on compiling its code than on a few hundred answers. */
const warmUp = { turnsPerSecond: 2, tokens: 15 };

export class Side {
  readonly ledger: Ledger;
  readonly client: LedgerClient;
  readonly tokens: number;
  /** Of the users of the last turn. */
  contextIds: readonly string[] = [];
  readonly #application: Child;
  readonly #users: readonly string[];

  private constructor({ live }: Bench, ledger: Ledger, application: Child) {
    this.ledger = ledger;
    this.client = createLedgerClient({ url: ledger.url });
    this.tokens = tokensPerSecond * live.answers.seconds;
    this.#application = application;
    this.#users = Array.from({ length: live.answers.chats }, (_, at) => `user-${at}`);
  }

  /** Both processes end with `stack`. */
  static async start(bench: Bench, stack: AsyncDisposableStack, storage: Storage): Promise<Side> {
    await installFrameworks();
    const ledger = stack.use(await startDefaultLedger(bench, undefined, ["--scrub-rate", "0"]));
    return new Side(bench, ledger, stack.use(startChild([process.execPath, program, ledger.url, storage])));
  }

  /** Runs many short turns in other chats, and makes the catalog read each. */
  async warmUp(): Promise<void> {
    const users = this.#users.map((user) => `early-${user}`);
    for (let turn = 0; turn < (warmUp.turnsPerSecond * this.tokens) / tokensPerSecond; turn++) {
      await this.#ask({ name: "load", users, tokens: warmUp.tokens });
      await this.#ask({ name: "store", hasSidebar: false });
      await this.client.countConversations({});
    }
    await catchUp(this.ledger);
  }

  /** Runs a turn in each chat. Storing it lasts until the index and the catalog have it. */
  async turn({ hasSidebar = false } = {}): Promise<Costs> {
    const users = this.#users;
    const entriesBefore = await this.#countEntries();
    let [applicationLoad, applicationStore] = [0, 0];
    const load = await cpuDuring(this.ledger.pid, async () => {
      applicationLoad = (await this.#ask({ name: "load", users, tokens: this.tokens })).cpuMs / users.length;
    });
    const store = await cpuDuring(this.ledger.pid, async () => {
      applicationStore = (await this.#ask({ name: "store", hasSidebar })).cpuMs / users.length;
      await catchUp(this.ledger);
    });
    return {
      serverLoad: load.allMs / users.length,
      serverStore: store.allMs / users.length,
      applicationLoad,
      applicationStore,
      entries: ((await this.#countEntries()) - entriesBefore) / users.length,
    };
  }

  /** Like `turn`, through a `fetch` that counts. Returns the requests for one answer. */
  async countedTurn(): Promise<number> {
    await this.#ask({ name: "load", users: this.#users, tokens: this.tokens, countsRequests: true });
    const { requests } = await this.#ask({ name: "store", hasSidebar: false });
    await catchUp(this.ledger);
    return requests / this.#users.length;
  }

  /** Throws unless the ledger has each chat's last answer once, and the tokens of `turns` answers. */
  async check(turns: number): Promise<void> {
    await this.#ask({ name: "check", turns });
  }

  async #countEntries(): Promise<number> {
    return (await indexProgress(this.ledger)).entries;
  }

  async #ask(command: Command): Promise<Reply> {
    this.#application.tell(`${JSON.stringify(command)}\n`);
    const [, json = ""] = await this.#application.line(/^reply (.*)\n/m);
    const reply = JSON.parse(json) as Reply;
    this.contextIds = reply.contextIds;
    return reply;
  }
}
