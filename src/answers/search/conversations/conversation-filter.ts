/**
 * Limits a search to one conversation, or to those of one user.
 *
 * @module
 */

import type { CatalogView } from "../../../indexes/catalog/catalog-port.ts";
import { chatNameOf } from "../../../indexes/catalog/relatives.ts";
import type { RowSource } from "../../../indexes/catalog/row-source.ts";
import { isFeedbackContext } from "../../../readers/feedback/contexts.ts";
import type { Row } from "../../../readers/rows/row.ts";
import { noConversation, unlessDenied } from "../../../readers/members.ts";
import { quote } from "../../../core/errors.ts";
import { limits } from "../../../core/limits.ts";
import type { SearchRequest } from "../search-port.ts";
import { type ChatRows, searchPaging } from "./chat-rows.ts";
import type { ConversationName, ConversationNames } from "./conversation-names.ts";

export interface FilterParts {
  readonly rows: ChatRows;
  readonly names: ConversationNames;
  readonly onGap: (text: string) => void;
}

type Wanted = Pick<SearchRequest, "conversation" | "user">;

/** Without the catalog, the conversations of so many candidates are checked one by one, before all conversations are read. */
const checkedCandidatesMax = limits.searchCandidatesMax / 8;

/** Methods reject with LedgerError. */
export class ConversationFilter {
  readonly #parts: FilterParts;
  readonly #wanted: Wanted;
  /** By the main context of each half that was checked. */
  readonly #verdicts = new Map<string, boolean>();
  /** The contexts of the selected chats. */
  readonly #members = new Set<string>();
  #hasAll = false;

  constructor(parts: FilterParts, wanted: Wanted) {
    this.#parts = parts;
    this.#wanted = wanted;
  }

  /** True if it has run out of time before it knew all selected conversations. */
  get isCut(): boolean {
    return !this.#hasAll && this.#parts.rows.isSpent;
  }

  /** A `Narrowing`. */
  async contexts(usedUp: number): Promise<Iterable<string> | undefined> {
    const { conversation, user = "" } = this.#wanted;
    if (conversation !== undefined) await this.#findConversation(conversation);
    else {
      const source = await this.#parts.rows.source();
      const { view } = source;
      if (view !== undefined && usedUp === 0) await this.#findUser(view, user);
      if (view === undefined && usedUp >= checkedCandidatesMax) await this.#readAll(source);
    }
    return this.#hasAll ? this.#members : undefined;
  }

  /** False if the context is known to have no selected entry. */
  mayHave(contextId: string): boolean {
    const name = this.#parts.names.known(contextId);
    return name === undefined || this.#verdicts.get(name.half) !== false;
  }

  /** Returns the name as the rows give it, or undefined if the conversation is not selected. */
  async select(name: ConversationName): Promise<ConversationName | undefined> {
    const { rows, names } = this.#parts;
    if (!this.#hasAll && !this.#verdicts.has(name.half)) this.#check(await rows.halvesOf(name.half));
    return this.#verdicts.get(name.half) === true ? names.known(name.half) : undefined;
  }

  async #findConversation(id: string): Promise<void> {
    const { rows } = this.#parts;
    const mayBeName = !id.includes("/");
    this.#check((await unlessDenied(rows.halvesOf(id), mayBeName)) ?? []);
    if (this.#verdicts.size === 0 && mayBeName)
      for await (const namesake of this.#namesakesOf(id)) {
        if (rows.isSpent) return;
        if (!this.#verdicts.has(namesake)) this.#check(await rows.halvesOf(namesake));
      }
    if (this.#verdicts.size === 0) throw noConversation(id);
    this.#hasAll = true;
  }

  async *#namesakesOf(name: string): AsyncGenerator<string, void> {
    const source = await this.#parts.rows.source();
    for await (const id of source.ids({ conversations: [name], ...searchPaging }))
      if (chatNameOf(id) === chatNameOf(name)) yield id;
  }

  async #findUser(view: CatalogView, user: string): Promise<void> {
    for await (const page of view.pages({ users: [user], ...searchPaging })) {
      const twins = await view.rowsOf([...new Set(page.flatMap((row) => row.twins))]);
      const byId = new Map(twins.map((row) => [row.id, row]));
      for (const row of page) this.#check([row, ...row.twins.flatMap((id) => byId.get(id) ?? [])]);
      if (this.#members.size > limits.searchNarrowedContextsMax) return;
    }
    this.#hasAll = true;
  }

  /** It gives up if that takes too long. */
  async #readAll(source: RowSource): Promise<void> {
    const { rows } = this.#parts;
    const passed = new Set<string>();
    for await (const id of source.ids(searchPaging)) {
      if (rows.isSpent) return;
      if (passed.has(id) || this.#verdicts.has(id)) continue;
      const halves = await rows.halvesOf(id);
      this.#check(halves);
      for (const member of halves.flatMap(({ members }) => members)) passed.add(member);
    }
    this.#hasAll = true;
  }

  #check(halves: readonly Row[]): void {
    const { names, onGap } = this.#parts;
    const { user } = this.#wanted;
    const users = halves.flatMap((row) => row.users);
    const isSelected = user === undefined || users.includes(user);
    for (const row of halves) {
      if (row.gap !== undefined && (isSelected || users.length === 0))
        onGap(`hits in the conversation ${quote(row.id)} may be missing: ${row.gap.text}`);
      this.#verdicts.set(row.id, isSelected);
      if (!isSelected) continue;
      names.learn(row);
      for (const member of [...row.members, ...row.probed.filter(isFeedbackContext)])
        this.#members.add(member);
    }
  }
}
