/**
 * Finds the erased lines that a transcript may repeat. The ledger knows which entries are erased, and the agent's files what they
 * said, so nothing else has to remember a text.
 *
 * @module
 */

import { statSync } from "node:fs";
import type { LedgerClient } from "../../../client/ledger-client.ts";
import { isUniqueLineId } from "../../../readers/formats/coding-agents.ts";
import type { LineIds } from "../../hook/line-ids.ts";
import { ErasedContexts, skewMsMax } from "./erased-contexts.ts";
import { Erased, LineFilter } from "./line-filter.ts";
import { idsOf } from "./lines.ts";
import { linesOf, Outline } from "./outline.ts";
import { isNameOf, SessionFiles } from "./session-files.ts";
import { partsOf } from "./stored-sessions.ts";

export interface Finding {
  /** Undefined if no erasure concerns the transcript. */
  readonly filter: LineFilter | undefined;
  /** True if further lines need no filter either, until there is an erasure in its context or a compaction. */
  readonly isClear: boolean;
  /** The number of its compactions, if no erasure in another context concerns it. Only a further one needs a new search. */
  readonly searchedCompactions: number | undefined;
}

/** A transcript with those that it descends from. */
interface Lineage {
  readonly contextId: string;
  readonly own: Outline;
  /** From its own to the oldest. */
  readonly outlines: readonly Outline[];
  readonly sessions: ReadonlySet<string>;
  /** A transcript or a context that has not changed since this time has none of its lines. */
  readonly sinceMs: number;
}

const keptOutlinesMax = 256;

/** For one command. */
export class ErasureFinder {
  readonly #contexts: ErasedContexts;
  readonly #lineIds: LineIds | undefined;
  readonly #files = new SessionFiles();
  readonly #outlines = new Map<string, Outline | undefined>();

  constructor(client: LedgerClient, signal: AbortSignal, lineIds?: LineIds) {
    this.#contexts = new ErasedContexts(client, signal);
    this.#lineIds = lineIds;
  }

  /** `searchedCompactions` is that of an earlier finding for the transcript. */
  async find(contextId: string, path: string, searchedCompactions?: number): Promise<Finding> {
    const own = await Outline.of(path);
    const isSearched = own.compactions === searchedCompactions && own.titledIds.isSubsetOf(own.ids);
    const lineage = await this.#lineageOf(contextId, own, isSearched ? [] : own.sessions);
    const erased = new Erased();
    for (const candidate of isSearched ? [contextId] : await this.#candidatesOf(lineage))
      await this.#addErased(erased, candidate, lineage);
    for (const { formerIds } of lineage.outlines.toReversed())
      for (const [id, formerId] of formerIds) if (erased.ids.has(formerId)) erased.ids.add(id);
    if (erased.lacksTexts)
      for await (const line of linesOf(path))
        if (idsOf(line).some((id) => erased.ids.has(id))) erased.addLine(line);
    const needsFilter = erased.isInHistory || erased.titledIds.size > 0;
    const isSettled =
      own.hasBegun && (isSearched || (await this.#contexts.sessionsOf(partsOf(contextId).prefix)).isComplete);
    return {
      filter: needsFilter ? new LineFilter(erased, own) : undefined,
      isClear: isSettled && !needsFilter,
      searchedCompactions:
        isSettled && erased.isInHistory && !erased.isInherited ? own.compactions : undefined,
    };
  }

  async #lineageOf(contextId: string, own: Outline, origins: Iterable<string>): Promise<Lineage> {
    const { session: ownSession, subagent } = partsOf(contextId);
    const outlines = [own];
    const sessions = new Set([ownSession, ...origins]);
    // The loop also visits the sessions that it adds.
    for (const session of sessions) {
      if (subagent === "" ? session === ownSession : subagent.endsWith(session)) continue;
      const outline = await this.#outlineOf(this.#files.find(session, own.path));
      if (outline !== undefined) outlines.push(outline);
      for (const earlier of outline?.sessions ?? []) sessions.add(earlier);
    }
    const startMs = Math.min(...outlines.map((outline) => outline.startMs));
    return { contextId, own, outlines, sessions, sinceMs: startMs - skewMsMax };
  }

  /** Older forks do not name their origin, so any session of this machine that was active at their time may be it. */
  async #candidatesOf({ contextId, own, sessions, sinceMs }: Lineage): Promise<Set<string>> {
    const { prefix, project } = partsOf(contextId);
    const stored = await this.#contexts.sessionsOf(prefix);
    const changedAtMs = (id: string): number => {
      const path = this.#files.find(partsOf(id).session, own.path);
      if (path === undefined) return this.#lineIds?.changedAtMs(id) ?? -Infinity;
      return statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? -Infinity;
    };
    const hasErasure = async (id: string): Promise<boolean> =>
      (await this.#contexts.recordsOf(id)).length > 0;
    const recent = await stored.erasedSince(sinceMs, changedAtMs, hasErasure);
    const unlisted = stored.isComplete
      ? []
      : [contextId, ...sessions.values().map((session) => `${prefix}${project}/${session}`)];
    return new Set([
      ...unlisted,
      ...sessions.values().flatMap((session) => stored.ofSession(session)),
      ...recent.filter((id) => changedAtMs(id) >= sinceMs),
      ...(own.titledIds.isSubsetOf(own.ids) ? [] : stored.ofProject(project)),
    ]);
  }

  /** Adds the erased lines of a context, if it is related. */
  async #addErased(erased: Erased, contextId: string, lineage: Lineage): Promise<void> {
    const [{ session, subagent }, own] = [partsOf(contextId), partsOf(lineage.contextId)];
    // After a move, the same transcript has a context below another project.
    const isSame = session === own.session && subagent === own.subagent;
    if (subagent !== "" && !isSame) return;
    const records = await this.#contexts.recordsOf(contextId);
    if (records.length === 0) return;

    const isNamed = lineage.sessions.has(session);
    const found = isSame ? lineage.own : await this.#outlineOf(this.#files.find(session, lineage.own.path));
    // The name of a file may have only the beginning of an id.
    const outline =
      isSame || found?.path.includes(session) || found?.sessions.has(session) ? found : undefined;
    const isDescendant = !isNamed && outline?.sessions.values().some((name) => isNameOf(own.session, name));
    const noted = this.#lineIds?.read(contextId) ?? new Map<number, string>();
    const ids = outline?.ids ?? new Set(noted.values());
    for (const id of lineage.own.titledIds.intersection(ids).difference(lineage.own.ids))
      erased.titledIds.add(id);
    const history = sharedHistory([...ids], lineage);
    if (isDescendant || (!isNamed && history.length === 0)) return;

    const lines =
      outline === undefined ? [] : await Array.fromAsync(this.#contexts.erasedLines(contextId, outline.path));
    const erasedIds = new Set(lines.flatMap(idsOf));
    for (const [sequence, id] of noted)
      if (records.some(({ from, to }) => from <= sequence && sequence <= to)) erasedIds.add(id);
    if (!isNamed && !history.some((id) => erasedIds.has(id))) return;

    erased.isInHistory = true;
    erased.isInherited ||= contextId !== lineage.contextId;
    erased.lacksTexts ||= outline === undefined;
    for (const id of erasedIds) erased.ids.add(id);
    for (const line of lines) erased.addLine(line);
  }

  /** Returns undefined if the file cannot be read. */
  async #outlineOf(path: string | undefined): Promise<Outline | undefined> {
    if (path === undefined) return undefined;
    const outline = this.#outlines.get(path) ?? (await Outline.of(path).catch(() => undefined));
    if (this.#outlines.size < keptOutlinesMax) this.#outlines.set(path, outline);
    return outline;
  }
}

/** Returns the ids of another transcript up to the last one that the lineage has too. A shared summary may retell any of them. */
function sharedHistory(ids: readonly string[], { outlines }: Lineage): string[] {
  const last = ids.findLastIndex((id) => isUniqueLineId(id) && outlines.some((each) => each.ids.has(id)));
  return ids.slice(0, last + 1);
}
