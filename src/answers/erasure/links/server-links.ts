/**
 * The links of chats for one caller. As in the list, a conversation that the caller may not read gives neither its id nor its users.
 *
 * @module
 */

import type { Pass } from "../../../record/access/pass.ts";
import { onContext } from "../../../record/access/scopes.ts";
import type { ErasureSeries } from "../../../record/erasure/series.ts";
import { RelatedRows } from "../../../indexes/catalog/related-rows.ts";
import { openRows, type RowSource } from "../../../indexes/catalog/row-source.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { asError } from "../../../core/errors.ts";
import { chatNameOf } from "../../../readers/twins/chat-name.ts";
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

const catalogWaitMs = 5000;
const pageRows = 200;

export class ServerChatLinks implements ChatLinks {
  readonly markers: MarkerWriter;
  readonly #parts: LinkParts;
  readonly #pass: Pass;
  readonly #signal: AbortSignal;
  readonly #gaps: Set<string>;
  readonly #recorder: LinkRecorder;
  readonly #series: ErasureSeries | undefined;
  /** The links that the caller has got, with all their conversations, by sequence. */
  readonly #whole = new Map<number, StoredLink>();

  constructor(parts: LinkParts, pass: Pass, signal: AbortSignal, gaps: Set<string>, series?: ErasureSeries) {
    this.#series = series;
    this.#parts = parts;
    this.#pass = pass;
    this.#signal = signal;
    this.#gaps = gaps;
    this.#recorder = new LinkRecorder(parts, pass.caller, signal);
    this.markers = new MarkerWriter(parts, pass.caller, signal, (id, withOwn) =>
      this.#recorder.rowsNamed(id, withOwn, () => this.namesakesOf(id)),
    );
  }

  async namesakesOf(id: string): Promise<readonly Row[]> {
    const pass = this.#pass;
    using slot = this.#parts.scans.open(pass.caller, this.#signal);
    const call = { ...slot.reading, ledger: pass.ledger };
    return await new RelatedRows(call, this.#parts.catalog?.of(pass)).namesakesOf(id);
  }

  /** Returns the namesakes of many conversations by their names; undefined if the catalog cannot tell them at once. */
  protected async storedNamesakesOf(
    ids: readonly string[],
  ): Promise<Map<string, readonly Row[]> | undefined> {
    const pass = this.#pass;
    using slot = this.#parts.scans.open(pass.caller, this.#signal);
    const call = { ...slot.reading, ledger: pass.ledger };
    const rows = await this.#parts.catalog?.of(pass).namesakesOfAll(call, ids);
    const byName = rows && Map.groupBy(rows, ({ id }) => chatNameOf(id));
    return byName && new Map(ids.map(chatNameOf).map((name) => [name, byName.get(name) ?? []]));
  }

  /** Unlike `linksNamed`, it adds no gap after a failure. */
  protected mayHaveLinks(id: string): Promise<boolean> {
    return this.#recorder.store.named(id).then(
      (links) => links.length > 0,
      () => true,
    );
  }

  linksNamed(id: string): Promise<StoredLink[]> {
    return this.#readable(this.#recorder.store.named(id));
  }

  async linksOfUser(user: string): Promise<StoredLink[]> {
    const links = await this.#readable(this.#recorder.store.ofUser(user));
    return links.filter((link) => namesUser(link, user));
  }

  /** The catalog has no view for a token that reads other services' traces, as one for `otel/traces/*` does. It then gets the readable ones of all rows. */
  async tracedAloneOf(user: string): Promise<string[] | undefined> {
    const pass = this.#pass;
    const mayRead = (id: string): boolean => pass.may(onContext("read", id));
    using slot = this.#parts.scans.open(pass.caller, this.#signal);
    const users = [user];
    const request = {
      prefix: "",
      by: "main",
      users,
      waitMs: catalogWaitMs,
      onBacklog: "read-entries",
    } as const;
    const openAs = (reader: Pass): Promise<RowSource> =>
      openRows({ ...slot.reading, ledger: reader.ledger }, this.#parts.catalog?.of(reader), request);
    let source = await openAs(pass);
    if (source.view === undefined && !source.isBehind) source = await openAs(pass.readingAll());
    if (source.view === undefined) return undefined;
    const ids: string[] = [];
    for await (const page of source.view.pages({ users, order: "id", limit: pageRows }))
      for (const row of page)
        if (
          isTraced(row) &&
          row.users.includes(user) &&
          row.members.every(mayRead) &&
          !row.twins.some(mayRead)
        )
          ids.push(row.id);
    return ids;
  }

  async linkChat(id: string): Promise<StoredLink | undefined> {
    const link = await this.#recorder.linkChat(id, () => this.namesakesOf(id));
    return link && this.#restricted(link);
  }

  async hasHiddenConversation({ sequence }: StoredLink): Promise<boolean> {
    const ids = this.#whole.get(sequence)?.conversations.map(({ id }) => id) ?? [];
    const hidden = ids.filter((id) => !this.#pass.may(onContext("read", id)));
    return !(await this.#areGone(hidden, new Set()));
  }

  async add(link: ChatLink): Promise<StoredLink> {
    return this.#restricted(await this.#recorder.store.add(link));
  }

  async release(
    links: readonly StoredLink[],
    settled: ReadonlySet<string>,
    shared: readonly string[] = [],
  ): Promise<void> {
    const { store } = this.#recorder;
    const spent: StoredLink[] = [];
    for (const link of new Set(links.flatMap(({ sequence }) => this.#whole.get(sequence) ?? []))) {
      const { conversations, doubtful } = link;
      const spared = shared.filter((id) => hasConversation(link, id));
      const unrelated = spared.length === 0 ? link.unrelated : [...(link.unrelated ?? []), ...spared];
      if (!(await this.#areGone([...conversations.map(({ id }) => id), ...doubtful], settled))) continue;
      // Without any link, a repeated erasure would judge the other chats of this name by their times alone.
      if (
        (spared.length > 0 || !(await this.#areGone(unrelated ?? [], settled))) &&
        !conversations.every(isTraced)
      ) {
        if (conversations.length === 1 && usersOfLink(link).size === 0) continue;
        const stored = conversations
          .filter((each) => !isTraced(each))
          .map((each) => ({ ...each, users: [] }));
        await store.add({
          ...link,
          conversations: stored,
          doubtful: [],
          unrelated,
          marks: [],
          cachedMarks: undefined,
        });
      }
      spent.push(link);
      this.#whole.delete(link.sequence);
    }
    await store.erase(spent, this.#signal, this.#series);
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
      return (await read)
        .map((link) => this.#restricted(link))
        .filter(({ conversations }) => conversations.length > 0);
    } catch (error) {
      this.#signal.throwIfAborted();
      this.#gaps.add(
        `what was stored or traced of deleted chats under other ids may stay: ${asError(error).message}`,
      );
      return [];
    }
  }

  #restricted(link: StoredLink): StoredLink {
    const mayRead = (id: string): boolean => this.#pass.may(onContext("read", id));
    this.#whole.set(link.sequence, link);
    return {
      ...link,
      conversations: link.conversations.filter(({ id }) => mayRead(id)),
      doubtful: link.doubtful.filter(mayRead),
    };
  }
}
