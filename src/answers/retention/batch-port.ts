/**
 * The port for the plans of a batch of conversations. A plan looks for entries that name its conversation, and without the search
 * index each such look-up reads all traces. So one count answers it for the whole batch.
 *
 * @module
 */

import type { Pass } from "../../record/access/pass.ts";
import { nameIn } from "../erasure/names.ts";
import type { FoundEntry } from "../erasure/port.ts";
import { ServerErasurePort, type ServerPortParts } from "../erasure/server-port.ts";
import type { EntrySelection } from "../../readers/formats/format.ts";

type ContextsByName = ReadonlyMap<string, string[]>;

export class BatchPort extends ServerErasurePort {
  readonly #names: readonly string[];
  /** By the selection without its name. */
  readonly #lookUps = new Map<string, ContextsByName | undefined>();

  constructor(parts: ServerPortParts, pass: Pass, signal: AbortSignal, ids: readonly string[]) {
    super(parts, pass, signal);
    this.#names = [...new Set(ids.map(nameIn))];
  }

  override async contextsWith(selection: EntrySelection): Promise<string[]> {
    return (await this.#sharedAnswer(selection)) ?? (await super.contextsWith(selection));
  }

  override async *scan(selection: EntrySelection): AsyncGenerator<FoundEntry, void> {
    if ((await this.#sharedAnswer(selection))?.length !== 0) yield* super.scan(selection);
  }

  /** Returns undefined if the selection must be read by itself. */
  async #sharedAnswer({ where = {}, ...place }: EntrySelection): Promise<string[] | undefined> {
    const [filter, ...others] = Object.entries(where);
    if (filter === undefined || others.length > 0) return undefined;
    const [field, name] = filter;
    if (typeof name !== "string" || !this.#names.includes(name)) return undefined;
    const key = JSON.stringify([place, field]);
    if (!this.#lookUps.has(key)) this.#lookUps.set(key, await this.#lookUp(place, field));
    return this.#lookUps.get(key)?.get(name);
  }

  /** Returns undefined after a gap, or if a value matches a name without being equal to it, as a list does. */
  async #lookUp(place: EntrySelection, field: string): Promise<ContextsByName | undefined> {
    const groups = await this.groupsOf({ ...place, where: { [field]: this.#names } }, ["context", field]);
    const found = new Map(this.#names.map((name): [string, string[]] => [name, []]));
    for (const [contextId = "", name = ""] of groups) {
      if (!found.has(name)) return undefined;
      found.get(name)?.push(contextId);
    }
    return this.gaps.size === 0 ? found : undefined;
  }
}
