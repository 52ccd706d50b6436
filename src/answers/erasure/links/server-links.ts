/**
 * The links of chats for one caller. As in the list, a conversation that the caller may not read gives neither its id nor its users.
 *
 * @module
 */

import type { Pass } from "../../../record/access/pass.ts";
import { onContext } from "../../../record/access/scopes.ts";
import type { ErasureSeries } from "../../../record/erasure/series.ts";
import type { CallerCatalog } from "../../../indexes/catalog/catalog-port.ts";
import { RelatedRows } from "../../../indexes/catalog/related-rows.ts";
import { openRows } from "../../../indexes/catalog/row-source.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { asError } from "../../../core/errors.ts";
import type { ReadingCall } from "../../../readers/ledger-port.ts";
import { MarkerWriter } from "../late/marker-writer.ts";
import { type LinkParts, LinkRecorder } from "./link-recorder.ts";
import type { ChatLinks } from "../model/port.ts";
import {
  hasConversation,
  isTraced,
  namesUser,
  type ChatLink,
  type StoredLink,
  usersOfLink,
} from "../model/chat-link.ts";

type CatalogWork<Result> = (call: ReadingCall, catalog: CallerCatalog | undefined) => Promise<Result>;

const catalogRequest = { prefix: "", by: "main", waitMs: 5000, onBacklog: "read-entries" } as const;
const pageRows = 200;

export class ServerChatLinks implements ChatLinks {
  readonly markers: MarkerWriter;
  protected readonly recorder: LinkRecorder;
  readonly #parts: LinkParts;
  readonly #pass: Pass;
  readonly #signal: AbortSignal;
  readonly #gaps: Set<string>;
  readonly #series: ErasureSeries | undefined;
  /** The links that the caller has got, with all their conversations, by sequence. */
  readonly #whole = new Map<number, StoredLink>();
  readonly #mayRead = (id: string): boolean => this.#pass.may(onContext("read", id));

  constructor(parts: LinkParts, pass: Pass, signal: AbortSignal, gaps: Set<string>, series?: ErasureSeries) {
    this.#series = series;
    this.#parts = parts;
    this.#pass = pass;
    this.#signal = signal;
    this.#gaps = gaps;
    this.recorder = new LinkRecorder(parts, pass.caller, signal);
    this.markers = new MarkerWriter(parts, pass.caller, (...asked) => this.#allNamesakesOf(...asked));
  }

  async namesakesOf(id: string): Promise<readonly Row[]> {
    return await this.withCatalog((call, catalog) => new RelatedRows(call, catalog).namesakesOf(id));
  }

  /** The work has a place among the scans. */
  protected async withCatalog<Result>(work: CatalogWork<Result>): Promise<Result> {
    const pass = this.#pass;
    using slot = this.#parts.scans.open(pass.caller, this.#signal);
    return await work({ ...slot.reading, ledger: pass.ledger }, this.#parts.catalog?.of(pass));
  }

  linksNamed(id: string): Promise<StoredLink[]> {
    return this.#readable(this.recorder.store.named(id));
  }

  async linksOfUser(user: string): Promise<StoredLink[]> {
    const links = await this.#readable(this.recorder.store.ofUser(user));
    return links.filter((link) => namesUser(link, user));
  }

  /** The catalog has no view for a token that reads other services' traces, as one for `otel/traces/*` does. It then gets the readable ones of all rows. */
  async tracedAloneOf(user: string): Promise<string[] | undefined> {
    const users = [user];
    const request = { ...catalogRequest, users };
    const isAlone = ({ source, users: named, members, twins }: Row): boolean =>
      isTraced({ source }) &&
      named.includes(user) &&
      members.every(this.#mayRead) &&
      !twins.some(this.#mayRead);
    return await this.withCatalog(async (call, catalog) => {
      let source = await openRows(call, catalog, request);
      if (source.view === undefined && !source.isBehind) {
        const all = this.#pass.readingAll();
        source = await openRows({ ...call, ledger: all.ledger }, this.#parts.catalog?.of(all), request);
      }
      if (source.view === undefined) return undefined;
      const pages = source.view.pages({ users, order: "id", limit: pageRows });
      return (await Array.fromAsync(pages, (page) => page.filter(isAlone).map(({ id }) => id))).flat();
    });
  }

  async linkChat(id: string): Promise<StoredLink | undefined> {
    const link = await this.recorder.linkIfRelated(id, await this.#allNamesakesOf(id, false));
    return link && this.#restricted(link);
  }

  async hasHiddenConversation({ sequence }: StoredLink): Promise<boolean> {
    const ids = this.#whole.get(sequence)?.conversations.map(({ id }) => id) ?? [];
    const hidden = ids.filter((id) => !this.#mayRead(id));
    return !(await this.#areGone(hidden, new Set()));
  }

  async add(link: ChatLink): Promise<StoredLink> {
    return this.#restricted(await this.recorder.store.add(link));
  }

  async release(
    links: readonly StoredLink[],
    settled: ReadonlySet<string>,
    shared: readonly string[] = [],
  ): Promise<void> {
    const spent: StoredLink[] = [];
    for (const link of new Set(links.flatMap(({ sequence }) => this.#whole.get(sequence) ?? []))) {
      const { atMs, sinceMs, conversations, doubtful } = link;
      if (!(await this.#areGone([...conversations.map(({ id }) => id), ...doubtful], settled))) continue;
      const spared = shared.filter((id) => hasConversation(link, id));
      const unrelated = [...(link.unrelated ?? []), ...spared];
      const stored = conversations.flatMap((each) => (isTraced(each) ? [] : { ...each, users: [] }));
      // Without any link, a repeated erasure would judge the other chats of this name by their times alone.
      if (stored.length > 0 && (spared.length > 0 || !(await this.#areGone(unrelated, settled)))) {
        if (conversations.length === 1 && usersOfLink(link).size === 0) continue;
        const rest = { atMs, sinceMs, conversations: stored, doubtful: [], unrelated, marks: [] };
        await this.recorder.store.add(rest);
      }
      spent.push(link);
      this.#whole.delete(link.sequence);
    }
    await this.recorder.store.erase(spent, this.#signal, this.#series);
  }

  #allNamesakesOf(id: string, withOwn: boolean): Promise<readonly Row[]> {
    return this.recorder.rowsNamed(id, withOwn, () => this.namesakesOf(id));
  }

  async #areGone(ids: readonly string[], settled: ReadonlySet<string>): Promise<boolean> {
    for (const id of ids.filter((each) => !settled.has(each))) {
      const { head, hiddenAt } = await this.#parts.ledger.describe(id);
      if (hiddenAt !== head.latest) return false;
    }
    return true;
  }

  async #readable(read: Promise<StoredLink[]>): Promise<StoredLink[]> {
    try {
      const links = (await read).map((link) => this.#restricted(link));
      return links.filter(({ conversations }) => conversations.length > 0);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#gaps.add(
        `what was stored or traced of deleted chats under other ids may stay: ${asError(error).message}`,
      );
      return [];
    }
  }

  #restricted(link: StoredLink): StoredLink {
    this.#whole.set(link.sequence, link);
    const conversations = link.conversations.filter(({ id }) => this.#mayRead(id));
    return { ...link, conversations, doubtful: link.doubtful.filter(this.#mayRead) };
  }
}
