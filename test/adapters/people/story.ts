/**
 * What happens to a crowd: every kind of event once, in an order and with people that the seed decides.
 *
 * @module
 */

import { expect } from "bun:test";
import { createLedgerClient, IncompleteErasureError, readFailure } from "../../../src/client/index.ts";
import { cli, type Ran } from "../../conversations/erasing.ts";
import { outageMsMax } from "../../conversations/erasure-model.ts";
import { SeededRandom } from "../../sim/harness/seeded-random.ts";
import { until } from "../../support/until.ts";
import type { Deployment } from "../../e2e/life/deployment.ts";
import { sampleOf } from "../../e2e/life/sample.ts";
import { type Adapter, type Chat, isOf, nameOf, type Person } from "./chats.ts";
import { checkAll, checkErasedBytes, checkStore } from "./checks.ts";
import { Crowd, people, type RunUnderWay, titleOf } from "./crowd.ts";

export type SetUp = "a file" | "PostgreSQL" | "three nodes";

/** Four events erase a person in each set-up, so every adapter has its turn. */
const runsOfPerson = 3;
/** An incomplete erasure and its repeat. On three nodes of a busy machine each can take minutes. */
const erasuresMsMax = 600_000;
const contextSettings = ["--retain", "--retain-idle"];

export class Story {
  readonly #seed: number;
  readonly #setUp: SetUp;
  readonly #deployment: Deployment;
  readonly #random: SeededRandom;
  readonly #crowd: Crowd;
  #dealt = 0;

  constructor(seed: number, setUp: SetUp, deployment: Deployment, adapters: readonly Adapter[]) {
    this.#seed = seed;
    this.#setUp = setUp;
    this.#deployment = deployment;
    this.#random = new SeededRandom(seed);
    this.#crowd = new Crowd(deployment.url, this.#random, adapters);
  }

  async run(): Promise<void> {
    const crowd = this.#crowd;
    const events = [
      () => this.#eraseByCommand(),
      () => this.#eraseInAllApplications(),
      () => this.#eraseChats(),
      () => this.#killDuringErasure(),
      () => this.#restore(),
      () => this.#expireBesideHolds(),
      ...(this.#setUp === "PostgreSQL" ? [() => this.#failOver()] : []),
      ...(this.#setUp === "three nodes" ? [() => this.#loseNode()] : []),
    ];
    try {
      await crowd.talk(this.#newChats(crowd.adapters));
      for (const event of sampleOf(this.#random, events, events.length)) {
        await event();
        await this.#check();
        // Erased people come back, also to the ids of erased chats.
        await crowd.talk([
          ...sampleOf(this.#random, crowd.chats, 3),
          ...this.#newChats(this.#some(crowd.adapters, 2)),
        ]);
      }
      await this.#check();
    } catch (error) {
      const repeat = `CONVERGE_LEDGER_TEST_SEED=${this.#seed} npm test -- adapters/people`;
      const lines = [`Seed ${this.#seed} fails on ${this.#setUp}. Repeat it with ${repeat}`, String(error)];
      throw new Error([...lines, "Steps:", ...crowd.steps, "Log:", this.#deployment.log()].join("\n"), {
        cause: error,
      });
    }
  }

  async #eraseByCommand(): Promise<void> {
    const { person, runs } = await this.#personInMidTurn();
    this.#tell(`the command erases ${nameOf(person)}`);
    const erasure = this.#command("erase", "--user", person.user, "--prefix", person.application);
    const [ended] = await Promise.all([erasure, this.#othersTalk(person)]);
    expect(ended).toMatchObject({ code: 0 });
    await this.#erased([person], runs);
  }

  async #eraseInAllApplications(): Promise<void> {
    const user = this.#random.pick(["42", "7"]);
    const namesakes = people.filter((person) => person.user === user);
    await this.#crowd.talk(namesakes.map((person) => this.#newChatOf(person)));
    const { runs } = await this.#personInMidTurn(namesakes);
    this.#tell(`a request names only the user ${user}`);
    const { code, err } = await this.#command("erase", "--user", user);
    expect(code, err).not.toBe(0);
    for (const { application } of namesakes) expect(err).toContain(`--prefix ${application}/`);
    await checkStore(this.#crowd, this.#deployment);
    this.#tell(`the user ${user} is erased in all applications`);
    await createLedgerClient({ url: this.#anyUrl() }).eraseUser(user, { allApplications: true });
    await this.#erased(namesakes, runs);
  }

  async #eraseChats(): Promise<void> {
    const crowd = this.#crowd;
    const client = createLedgerClient({ url: this.#anyUrl() });
    for (const chat of this.#some(crowd.liveChats.filter(hasOwnId), 2)) {
      const run = await crowd.begin(chat);
      this.#tell(`${titleOf(chat)} is erased`);
      await client.eraseConversation(chat.adapter.conversationOf(chat));
      crowd.forget([chat], "turns");
      await run.finish();
    }
  }

  async #killDuringErasure(): Promise<void> {
    const { person, runs } = await this.#personInMidTurn();
    const delayMs = this.#random.below(400);
    this.#tell(`kill -9 comes ${delayMs} ms after the request to erase ${nameOf(person)}`);
    await Promise.all([
      this.#eraseUntilComplete(person),
      this.#othersTalk(person),
      Bun.sleep(delayMs).then(() => this.#deployment.crash()),
    ]);
    await this.#erased([person], runs);
  }

  async #restore(): Promise<void> {
    const { person, runs } = await this.#personInMidTurn();
    this.#tell("a backup is taken");
    await this.#deployment.untilCopied?.();
    await this.#deployment.backUp();
    const takeBack = this.#crowd.save();
    await this.#othersTalk(person);
    await this.#erase(person);
    await this.#erased([person], []);
    this.#tell("the backup is restored");
    await this.#deployment.restore({
      into: this.#setUp === "PostgreSQL" ? "postgres" : "file",
      removals: "found",
    });
    takeBack();
    await this.#erased([person], runs);
  }

  async #failOver(): Promise<void> {
    const { person, runs } = await this.#personInMidTurn();
    this.#tell("a standby falls behind");
    const standby = await this.#deployment.addStandby?.("asynchronous");
    await standby?.disconnect();
    const takeBack = this.#crowd.save();
    await this.#othersTalk(person);
    await this.#erase(person);
    await this.#erased([person], []);
    this.#tell("the standby takes over");
    await standby?.promote("running");
    takeBack();
    this.#tell("the runs go on, and send their traces");
    await Promise.all(runs.map((run) => run.finish()));
    await this.#untilErased("the server repeats the erasure");
  }

  async #loseNode(): Promise<void> {
    const { person, runs } = await this.#personInMidTurn();
    const failure = { node: this.#random.pick([1, 2] as const), by: "kill" } as const;
    this.#tell(`node ${failure.node + 1} is killed`);
    const node = await this.#deployment.failNode?.(failure);
    await this.#othersTalk(person);
    const outcome = await this.#erase(person, this.#deployment.url).then(
      () => "complete",
      (error: unknown) => (error instanceof IncompleteErasureError ? "incomplete" : readFailure(error).code),
    );
    expect(outcome, "the erasure without a node").toBeOneOf(["incomplete", "UNAVAILABLE"]);
    this.#tell("the node returns");
    await node?.bringBack();
    await node?.untilJoined();
    await this.#eraseUntilComplete(person);
    await this.#erased([person], runs);
  }

  /** One rule names all that an application has. The servers have the rules only during this event. */
  async #expireBesideHolds(): Promise<void> {
    const crowd = this.#crowd;
    const person = this.#random.pick(people);
    await crowd.talk(this.#some(crowd.adapters, 4).map((adapter) => crowd.open(person, adapter)));
    const named = crowd.chats.filter(({ application }) => application === person.application);
    const chosen = this.#some(
      crowd.liveChats.filter((chat) => named.includes(chat) && hasOwnId(chat)),
      3,
    );
    const settings = ["--retain-conversations", ...contextSettings];
    const setting = this.#random.pick(settings);
    const erasesNotes = contextSettings.includes(setting);
    // The checks know no word that is erased in one place and held in another.
    const held = chosen.filter(({ adapter }) => !(erasesNotes && adapter.repeatsNotes));
    const rules = [
      [setting, `${person.application}/*=1s`],
      ...held.map((chat) => [this.#random.pick(settings), `${chat.adapter.conversationOf(chat)}=forever`]),
    ].flat();
    this.#tell(`the servers start with ${rules.join(" ")}`);
    await this.#startWith(rules);
    crowd.forget(
      named.filter((chat) => !held.includes(chat)),
      "turns",
    );
    if (erasesNotes) crowd.forget(named, "notes");
    await this.#untilErased("the rule erases");
    await this.#check();
    this.#tell("the servers start without rules");
    await this.#startWith([]);
  }

  /** Chooses a person, and begins a second turn in new chats of theirs. */
  async #personInMidTurn(among = people): Promise<{ person: Person; runs: RunUnderWay[] }> {
    const crowd = this.#crowd;
    const person = this.#random.pick(among);
    const adapters = [...crowd.adapters, ...crowd.adapters].slice(this.#dealt, this.#dealt + runsOfPerson);
    this.#dealt += runsOfPerson;
    const chats = adapters.map((adapter) => crowd.open(person, adapter));
    // A neighbour in the same application has the same adapters, and so the shared id too.
    const neighbour = people.find((other) => other !== person && other.application === person.application);
    await crowd.talk([...chats, ...adapters.map((adapter) => crowd.open(neighbour ?? person, adapter))]);
    return { person, runs: await Promise.all(chats.map((chat) => crowd.begin(chat))) };
  }

  async #erase(person: Person, url = this.#anyUrl()): Promise<void> {
    this.#tell(`a client erases ${nameOf(person)}`);
    await createLedgerClient({ url, onRetry() {} }).eraseUser(person.user, { prefix: person.application });
  }

  /** Repeats an erasure that was incomplete, as the manual asks. */
  async #eraseUntilComplete(person: Person): Promise<void> {
    const url = this.#anyUrl();
    await until("the erasure is complete", () => this.#erase(person, url).then(() => true), erasuresMsMax);
  }

  /** Looks at the store before the runs go on, because their adapters may erase too. */
  async #erased(persons: readonly Person[], runs: readonly RunUnderWay[]): Promise<void> {
    this.#crowd.forget(
      persons.flatMap((person) => this.#crowd.chatsOf(person)),
      "all",
    );
    await checkErasedBytes(this.#crowd, this.#deployment);
    if (runs.length > 0) this.#tell("the runs go on, and send their traces");
    await Promise.all(runs.map((run) => run.finish()));
  }

  async #untilErased(what: string): Promise<void> {
    await until(
      what,
      () => checkErasedBytes(this.#crowd, this.#deployment).then(() => true),
      outageMsMax,
      500,
    );
  }

  async #startWith(flags: readonly string[]): Promise<void> {
    this.#deployment.flags = flags;
    await this.#deployment.crash();
  }

  async #check(): Promise<void> {
    this.#tell("all is checked");
    await this.#deployment.untilCopied?.();
    await checkAll(this.#crowd, this.#deployment, this.#anyUrl());
  }

  #othersTalk(person: Person): Promise<void> {
    return this.#crowd.talk(
      this.#some(
        this.#crowd.liveChats.filter((chat) => !isOf(chat, person)),
        3,
      ),
    );
  }

  #newChats(adapters: readonly Adapter[]): Chat[] {
    return adapters.map((adapter) => this.#crowd.open(this.#random.pick(people), adapter));
  }

  #newChatOf(person: Person): Chat {
    return this.#crowd.open(person, this.#random.pick(this.#crowd.adapters));
  }

  #command(...args: string[]): Promise<Ran> {
    return cli(this.#anyUrl(), args);
  }

  #anyUrl(): string {
    return this.#random.pick(this.#deployment.urls);
  }

  #some<Item>(items: readonly Item[], count: number): Item[] {
    return sampleOf(this.#random, items, count);
  }

  #tell(step: string): void {
    this.#crowd.steps.push(step);
  }
}

function hasOwnId({ adapter }: Chat): boolean {
  return adapter.sharedId === undefined;
}
