/**
 * An application with random chats, an exporter that sends their spans in any order, and the texts that must stay or be gone.
 *
 * @module
 */

import { IncompleteErasureError, type LedgerClient } from "../../src/client/index.ts";
import type { JsonObject } from "../../src/core/json-values.ts";
import { send } from "../console/recorded-traces.ts";
import type { SeededRandom } from "../sim/harness/seeded-random.ts";
import { until } from "../support/until.ts";
import { spanOf, turnSpans } from "./customer-chats.ts";

/** Covers a stop, a copy and a start on a busy machine. */
export const outageMsMax = 180_000;
/** After any other answer, an exporter drops its spans. */
const retriedStatuses = [429, 502, 503, 504];

export const modelPrefix = "acme/";
export const modelUsers = ["owner-1", "owner-2", "owner-3", "owner-4", "owner-5"];

interface Chat {
  readonly number: number;
  /** Two in a group chat. */
  readonly users: readonly string[];
  readonly session: string;
  /** Missing if the chat is only traced. */
  readonly storedId: string | undefined;
  readonly history: string[];
  /** The users whose words the history has. */
  readonly speakers: Set<string>;
}

export interface Turn {
  readonly user: string;
  readonly session: string;
  readonly storedId: string | undefined;
  /** The question and the answer. */
  readonly said: readonly string[];
  readonly inputTokens: number;
  readonly outputTokens: number;
  /** Only its question and its answer have it, and their repeats. */
  readonly word: string;
  readonly speakers: ReadonlySet<string>;
  /** The call of the model, and its parent. */
  readonly spanIds: readonly string[];
  readonly storedIds: string[];
  fate: "whole" | "gone" | "open";
}

/** The application at one moment. */
export interface SavedChats {
  readonly turns: Turn[];
  readonly unsent: JsonObject[];
  readonly chats: Chat[];
}

const service = "vet";
export const tracedPrefix = `${modelPrefix}otel/${service}/`;
export const sharedSessions = ["1", "[Scrubbed due to 'session']"];
const greeting = ["Hi", "Hello, how can I help you today?"];

export class ErasureModel {
  readonly #random: SeededRandom;
  readonly #client: LedgerClient;
  readonly #url: string;
  #turns: Turn[] = [];
  #unsent: JsonObject[] = [];
  #chats: Chat[] = [];
  #names = 0;

  constructor(random: SeededRandom, client: LedgerClient, url: string) {
    this.#random = random;
    this.#client = client;
    this.#url = url;
  }

  get turns(): readonly Readonly<Turn>[] {
    return this.#turns;
  }

  /** Adds a turn or a batch for some of the users, or sends spans. */
  async step(users: readonly string[]): Promise<void> {
    const random = this.#random;
    const choice = random.below(10);
    if (choice < 3) return await this.flush(1 + random.below(6));
    if (choice > 3) return await this.#talk(this.#chatOf(users));
    const root = spanOf(service, {});
    const session = random.pick(sharedSessions);
    for (const at of random.distinct(2, users.length))
      await this.#talk(this.#newChat(users.slice(at, at + 1), session, false), root);
    // A part is the batch's only user until another is stored, so all spans are sent at once.
    await this.#send([...this.#takeTrace(root), root]);
  }

  /** Sends each span in a request of its own. */
  async flush(count = Infinity): Promise<void> {
    for (let sent = 0; sent < count && this.#unsent.length > 0; sent += 1)
      await this.#send(this.#unsent.splice(this.#random.below(this.#unsent.length), 1));
  }

  /** Sends all spans but those of erased turns that the ledger has never seen. These arrive later still. */
  async flushAllButLate(): Promise<void> {
    const unsentIds = new Set(this.#unsent.map(({ spanId }) => spanId));
    const lateIds = this.#turns.flatMap(({ fate, spanIds }) =>
      fate === "gone" && spanIds.every((id) => unsentIds.has(id)) ? spanIds : [],
    );
    const late = this.#unsent.filter(({ spanId }) => lateIds.includes(String(spanId)));
    this.#unsent = this.#unsent.filter((span) => !late.includes(span));
    await this.flush();
    this.#unsent = late;
  }

  /** Ends the user's chats before an erasure. Returns the appends of answers that are still streaming. */
  leave(user: string): (() => Promise<unknown>)[] {
    const { own = [], others = [] } = Object.groupBy(this.#chats, ({ users }) =>
      users.includes(user) ? "own" : "others",
    );
    this.#chats = others;
    for (const turn of this.#turns)
      if (turn.user === user) turn.fate = "gone";
      else if (turn.speakers.has(user) && turn.fate === "whole") turn.fate = "open";
    return own.flatMap(({ storedId, history }) => {
      const message = { role: "assistant", content: `To repeat: ${history.at(-1)}`, user };
      return storedId === undefined ? [] : [() => this.#client.append(storedId, "message", message)];
    });
  }

  /** Tells if the erasure is complete. */
  async erase(user: string): Promise<boolean> {
    try {
      return (await this.#client.eraseUser(user, { prefix: modelPrefix })).complete;
    } catch (error) {
      if (error instanceof IncompleteErasureError) return false;
      throw error;
    }
  }

  /** Repeats an incomplete erasure, as a backend does. Only an interruption excuses another failure of the first attempt. */
  async eraseCompletely(user: string, { mayBeInterrupted = false } = {}): Promise<void> {
    if (mayBeInterrupted || !(await this.erase(user)))
      await until("the erasure is complete", () => this.erase(user), outageMsMax);
    const erasedMs = Date.now();
    await until("later turns begin later", () => Date.now() > erasedMs + 1);
  }

  /** Ends one of the chats that have an id of their own, and more than a greeting to join them with their traces. Returns the id to erase. */
  async leaveChat(): Promise<string> {
    const isErasable = ({ session, history }: Chat): boolean =>
      !sharedSessions.includes(session) && history.some((text) => !greeting.includes(text));
    while (!this.#chats.some(isErasable)) await this.step(modelUsers);
    await this.flushAllButLate();
    const { session, storedId } = this.#random.pick(this.#chats.filter(isErasable));
    this.#chats = this.#chats.filter((chat) => chat.session !== session);
    for (const turn of this.#turns) if (turn.session === session) turn.fate = "gone";
    return storedId ?? `${tracedPrefix}${session}`;
  }

  save(): SavedChats {
    return structuredClone({ turns: this.#turns, unsent: this.#unsent, chats: this.#chats });
  }

  /** Goes back to an earlier moment, as the ledger has done. */
  rollBack(saved: SavedChats, { keepsErasures }: { readonly keepsErasures: boolean }): void {
    const { turns, unsent, chats } = structuredClone(saved);
    const fates = new Map(this.#turns.map(({ word, fate }) => [word, fate]));
    if (keepsErasures) for (const turn of turns) turn.fate = fates.get(turn.word) ?? turn.fate;
    this.#chats = chats.filter(
      ({ number }) => !keepsErasures || this.#chats.some((chat) => chat.number === number),
    );
    this.#turns = turns;
    this.#unsent = unsent;
  }

  /** Returns a line for each forgotten word that is stored, and for each missing part of an unrelated turn. Flush first. */
  async differences(): Promise<string[]> {
    const entries = await Array.fromAsync(
      this.#client.scan({ prefix: modelPrefix }),
      ({ contextId, entry }) => ({
        place: `${contextId}@${entry.sequence}`,
        text: entry.text(),
      }),
    );
    const places = new Set(entries.map(({ place }) => place));
    return this.#turns.flatMap(({ user, word, spanIds, storedIds, fate }) => {
      if (fate === "gone")
        return entries
          .filter(({ text }) => text.includes(word))
          .map(({ place }) => `${word} of ${user} stays in ${place}`);
      const lost = [
        ...spanIds.filter((id) => !entries.some(({ text }) => text.includes(`"spanId":"${id}"`))),
        ...storedIds.filter((place) => !places.has(place)),
      ];
      return fate === "open" ? [] : lost.map((part) => `${word} of ${user} has lost ${part}`);
    });
  }

  count(fate: Turn["fate"]): number {
    return this.#turns.filter((turn) => turn.fate === fate).length;
  }

  #chatOf(users: readonly string[]): Chat {
    const random = this.#random;
    const running = this.#chats.filter((chat) => chat.users.every((user) => users.includes(user)));
    if (running.length > 0 && random.chance(0.6)) return random.pick(running);
    const isGroup = random.chance(0.2);
    const members = random.distinct(isGroup ? 2 : 1, users.length).flatMap((at) => users.slice(at, at + 1));
    const session = random.chance(0.5) ? random.pick(sharedSessions) : `visit-${(this.#names += 1)}`;
    const chat = this.#newChat(members, session, !isGroup && random.chance(0.5));
    this.#chats.push(chat);
    return chat;
  }

  #newChat(users: readonly string[], session: string, isStored: boolean): Chat {
    const number = (this.#names += 1);
    const storedId = `${modelPrefix}chats/${number}/${encodeURIComponent(session)}`;
    return {
      number,
      users,
      session,
      storedId: isStored ? storedId : undefined,
      history: [],
      speakers: new Set(),
    };
  }

  async #talk({ users, session, storedId, history, speakers }: Chat, parent?: JsonObject): Promise<void> {
    const user = this.#random.pick(users);
    const word = `pet${(this.#names += 1)}x`;
    const isGreeting = history.length === 0 && users.length === 1 && this.#random.chance(0.3);
    const said = isGreeting ? greeting : [`My ${word} limps.`, `Bring the ${word} at nine.`];
    history.push(...said);
    speakers.add(user);
    const [inputTokens, outputTokens] = [1000 + this.#names, this.#names];
    const attributes = {
      "gen_ai.usage.input_tokens": inputTokens,
      "gen_ai.usage.output_tokens": outputTokens,
    };
    const spans = turnSpans({
      service,
      session,
      user,
      texts: history,
      attributes,
      ...(parent && { parent }),
    });
    const spanIds = spans.map(({ spanId }) => String(spanId));
    const turn: Turn = {
      user,
      session,
      storedId,
      said,
      inputTokens,
      outputTokens,
      word,
      speakers: new Set(speakers),
      spanIds,
      storedIds: [],
      fate: "whole",
    };
    this.#turns.push(turn);
    for (const [at, content] of storedId === undefined ? [] : said.entries()) {
      const message = at === 0 ? { role: "user", content, user } : { role: "assistant", content };
      const { entry } = await this.#client.append(storedId ?? "", "message", message);
      turn.storedIds.push(`${storedId}@${entry.sequence}`);
    }
    // Only the words of a late span could show that it belongs to a group chat, and an erasure keeps none.
    if (users.length > 1) await this.#send(spans);
    else this.#unsent.push(...spans);
  }

  #takeTrace({ traceId }: JsonObject): JsonObject[] {
    return this.#unsent.splice(this.#unsent.findIndex((span) => span["traceId"] === traceId));
  }

  /** Retries, as an exporter does. */
  async #send(spans: readonly JsonObject[]): Promise<void> {
    const attempt = (): Promise<true | Error> =>
      send(this.#url, spans, `${modelPrefix}otel/`).then(
        () => true,
        (error: Error) => {
          if (typeof error.cause === "number" && !retriedStatuses.includes(error.cause)) return error;
          throw error;
        },
      );
    const outcome = await until("the spans are taken", attempt, outageMsMax);
    if (outcome !== true) throw outcome;
  }
}
