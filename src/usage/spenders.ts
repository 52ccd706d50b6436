/**
 * The dearest conversations and users.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { limits } from "../core/limits.ts";
import { type Spender, SpenderSchema } from "../gen/converge/ledger/v1/usage_pb.ts";
import type { Pricer } from "../prices/pricer.ts";
import type { LineReader } from "../search/scan/chat-observer.ts";
import { Consumption } from "./consumption.ts";
import { HeaviestGroups, Top } from "./heaviest.ts";

/** The part of a chat that lies in the period. */
export class ChatUsage extends Consumption {
  readonly id: string;
  readonly twins: readonly string[];
  readonly user: string | undefined;
  /** Undefined until its line has been read. */
  title: string | undefined;
  hasFailed = false;
  /** True if one of its steps shows that something was said or failed. */
  hasTalk = false;

  constructor(pricer: Pricer, id: string, twins: readonly string[], user: string | undefined) {
    super(pricer);
    this.id = id;
    this.twins = twins;
    this.user = user;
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

const forgottenNotice =
  "there are too many users to add up all, so the sums of the dearest may be too low, and one with many cheap conversations may be missing: choose a shorter period, or ask for one user";

export class Spenders {
  readonly #chats = new Top<ChatUsage>(limits.usageSpendersMax);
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

  /** A chat that the list of conversations lacks adds only to the sum of its user. */
  add(chat: ChatUsage, isListed: boolean): void {
    if (isListed && chat.isKnown) this.#chats.offer(chat);
    if (chat.user === undefined) return;
    const user = this.#users.groupOf(chat.user);
    user.merge(chat);
    if (isListed) user.conversations += 1;
  }

  async readTitles(linesOf: LineReader): Promise<void> {
    const untitled = this.#chats.items.filter(({ title }) => title === undefined);
    const rows = await linesOf(untitled.flatMap(({ halfIds }) => halfIds));
    const summaries = new Map(rows.map(({ id, line }) => [id, line.summary]));
    for (const chat of untitled) {
      const halves = chat.halfIds.flatMap((id) => summaries.get(id) ?? []);
      const names = [
        ...halves.map(({ title }) => title),
        ...halves.map(({ firstQuestion }) => firstQuestion),
      ];
      chat.title = names.find(Boolean) ?? "";
    }
  }

  conversations(): Spender[] {
    return this.#chats.items.map((chat) =>
      create(SpenderSchema, {
        id: chat.id,
        title: chat.title ?? "",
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
