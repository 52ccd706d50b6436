/**
 * The most expensive conversations and users.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { linesOfUser } from "../list/own-part.ts";
import { isShared } from "../steps/chat-selection.ts";
import { noUser } from "../../readers/message.ts";
import { excerptsOfUser } from "../../readers/summary.ts";
import { limits } from "../../core/limits.ts";
import { type Spender, SpenderSchema } from "../../gen/converge/ledger/v1/usage_pb.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { LineReader } from "../scan/chat-observer.ts";
import type { ScanSlot } from "../scan/scan-slot.ts";
import { halvesOf } from "../../readers/rows/chat-pairing.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { Consumption } from "./consumption.ts";
import { HeaviestGroups, Top } from "./heaviest.ts";
import { noValues } from "./value-usage.ts";

/** The part of a chat that lies in the period. */
export class ChatUsage extends Consumption {
  readonly id: string;
  readonly twins: readonly string[];
  /** Only of a chat of several users: the sum of each, and that of `noUser`. */
  byUser: Map<string, Consumption> | undefined;
  hasFailed = false;
  /** True if one of its steps shows that something was said or failed. */
  hasTalk = false;
  /** True if one of its steps passes the filters. */
  hasSelectedStep = false;
  /** Those of the compared label that its steps have, and that its failures have. */
  values = noValues;
  failedValues = noValues;
  readonly #pricer: Pricer;
  readonly #firstUser: string | undefined;

  constructor(pricer: Pricer, id: string, twins: readonly string[], firstUser: string | undefined) {
    super(pricer);
    this.id = id;
    this.twins = twins;
    this.#pricer = pricer;
    this.#firstUser = firstUser;
  }

  /** Undefined unless all steps are one user's. */
  get user(): string | undefined {
    if (this.byUser === undefined) return this.#firstUser;
    const [first, second] = this.byUser.keys();
    return second === undefined && first !== noUser ? first : undefined;
  }

  /** `call` is the step's consumption, if it is a call. */
  add({ user }: StepRow, call: Consumption | undefined): void {
    if (call !== undefined) this.merge(call);
    if (user === undefined) return;
    this.byUser ??= new Map();
    const own = this.byUser.getOrInsertComputed(user, () => new Consumption(this.#pricer));
    if (call !== undefined) own.merge(call);
  }

  get halfIds(): string[] {
    return [this.id, ...this.twins];
  }
}

class UserUsage extends Consumption {
  readonly id: string;
  conversations = 0;

  constructor(pricer: Pricer, id: string) {
    super(pricer);
    this.id = id;
  }
}

function addUser(sum: UserUsage, user: UserUsage): void {
  sum.merge(user);
  sum.conversations += user.conversations;
}

const forgottenNotice =
  "there are too many users to add up all, so the sums of the most expensive may be too low, and one with many cheap conversations may be missing: choose a shorter period, or ask for one user";

export class Spenders {
  readonly #chats = new Top<ChatUsage>(limits.usageSpendersMax);
  /** Of those whose lines have been read. */
  readonly #titles = new WeakMap<ChatUsage, string>();
  readonly #users: HeaviestGroups<UserUsage>;

  constructor(pricer: Pricer) {
    this.#users = new HeaviestGroups(limits.usageUsersBytesMax, (id) => new UserUsage(pricer, id));
  }

  get bytes(): number {
    return this.#users.bytes;
  }

  get notices(): string[] {
    return this.#users.hasForgotten ? [forgottenNotice] : [];
  }

  /** A chat that the list of conversations lacks adds only to the figures of its user. */
  add(chat: ChatUsage, isListed: boolean, isListedByUser: boolean): void {
    if (isListed && chat.isKnown) this.#chats.offer(chat);
    if (chat.byUser === undefined) this.#charge(chat.user, chat, isListedByUser);
    else for (const [user, own] of chat.byUser) this.#charge(user, own, isListedByUser);
  }

  merge(other: Spenders): void {
    for (const chat of other.#chats.items) this.#chats.offer(chat);
    this.#users.merge(other.#users, addUser);
  }

  /** Has room for many more users than `merge`. No chat may be added afterwards. */
  async mergeLast(others: readonly Spenders[], slot: ScanSlot): Promise<void> {
    for (const other of others) for (const chat of other.#chats.items) this.#chats.offer(chat);
    const users = others.map((other) => other.#users);
    await this.#users.mergeLast(users, addUser, limits.usageSpendersMax, slot);
  }

  #charge(id: string = noUser, consumption: Consumption, isListed: boolean): void {
    if (id === noUser) return;
    const user = this.#users.groupOf(id);
    user.merge(consumption);
    if (isListed) user.conversations += 1;
  }

  /** `user` is that of the report, or empty. */
  async readTitles(linesOf: LineReader, user: string): Promise<void> {
    const untitled = this.#chats.items.filter((chat) => !this.#titles.has(chat));
    const rows = await linesOf(untitled.flatMap(({ halfIds }) => halfIds));
    const byId = new Map(rows.map((row) => [row.id, row]));
    for (const chat of untitled) {
      const halves = halvesOf(chat.halfIds, byId);
      const owner = user === "" ? chat.user : user;
      const excerpts =
        owner !== undefined && isShared(halves)
          ? [excerptsOfUser(linesOfUser(halves, owner), owner)]
          : halves.map(({ line }) => line.summary);
      const names = [
        ...excerpts.map(({ title }) => title),
        ...excerpts.map(({ firstQuestion }) => firstQuestion),
      ];
      this.#titles.set(chat, names.find(Boolean) ?? "");
    }
  }

  conversations(): Spender[] {
    return this.#chats.items.map((chat) =>
      create(SpenderSchema, {
        id: chat.id,
        title: this.#titles.get(chat) ?? "",
        user: chat.user ?? "",
        ...chat.fields(),
      }),
    );
  }

  users(): Spender[] {
    return this.#users
      .top(limits.usageSpendersMax)
      .filter(({ isKnown }) => isKnown)
      .map((user) =>
        create(SpenderSchema, { id: user.id, conversations: user.conversations, ...user.fields() }),
      );
  }
}
