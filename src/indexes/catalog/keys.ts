/**
 * The hashes by which rows are found. Two texts may have one hash, so a key only gives candidates.
 *
 * @module
 */

import { orderedHalves } from "../../readers/twins/step-pairs.ts";
import { feedbackOwnerOf, isSessionFeedbackContext } from "../../readers/feedback/contexts.ts";
import { isDuplicate, wholeLedger } from "../../readers/overlaps/overlap.ts";
import { heldKeysOf, tellingOf } from "../../readers/overlaps/telling.ts";
import { isCall } from "../../readers/prices/pricer.ts";
import type { WrittenMark } from "../../record/store/catalog-store.ts";
import { idsInLabels, isStoreContext } from "./labels.ts";
import { chatNameOf } from "./relatives.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";

export type Side = "stored" | "traced";

export function sideOf({ source }: Row): Side {
  return source === "otel" ? "traced" : "stored";
}

/** Returns the prefixes of an id that end with a slash, from the empty one on. */
export function foldersOf(id: string): string[] {
  return ["", ...Array.from(id.matchAll(/\//g), ({ index }) => id.slice(0, index + 1))];
}

/** Returns the contexts whose rows a change of these makes stale. */
export function withFeedbackOwners(contextIds: readonly string[]): string[] {
  return [...new Set([...contextIds, ...contextIds.flatMap((id) => feedbackOwnerOf(id) ?? [])])];
}

export class Keys {
  /** Of the rows that may belong in any answer, because their users or steps are not known. */
  readonly undecided: number;
  readonly #seed: bigint;

  constructor(seed: number) {
    this.#seed = BigInt(seed);
    this.undecided = this.#hash("undecided", "");
  }

  user(user: string): number {
    return this.#hash("user", user);
  }

  /** Of the stores that have the id in a label. */
  label(id: string): number {
    return this.#hash("label", id);
  }

  /** Among the rows with the prefix, each listed chat that names no user has exactly one of these keys. */
  withoutUser(prefix: string): number[] {
    return ["", ...prefixesOf(prefix)].map((branch) => this.#hash("no user", branch));
  }

  /** Of the rows that name the user, or count, in the place of a twin in the folder of the prefix. */
  decidingFor(prefix: string): number {
    return this.#hash("deciding", foldersOf(prefix).at(-1) ?? "");
  }

  /** Of the row that has the row of `id` as its stand-in. */
  standIn(id: string): number {
    return this.#hash("stand-in", id);
  }

  /** Takes a key of `heldKeysOf` or `soughtKeysOf`. */
  event(key: string): number {
    return this.#hash("event", key);
  }

  /** Of the rows that have a call with this origin. */
  origin(origin: number): number {
    return this.#hash("origin", String(origin));
  }

  /** Of the rows that have an overlap with the row of `id`. */
  overlap(id: string): number {
    return this.#hash("overlap", id);
  }

  /** Of the conversations on one side that have the name of `id`. */
  name(side: Side, id: string): number {
    return this.#hash(side, chatNameOf(id));
  }

  names(id: string): number[] {
    return [this.name("stored", id), this.name("traced", id)];
  }

  /** Of the marks that have the name of `id`. */
  markName(id: string): number {
    return this.#hash("mark", chatNameOf(id));
  }

  mark(id: string, first: number, last: number): WrittenMark {
    return { id, first, last, key: this.markName(id) };
  }

  /** Of the rows of other contexts whose reading has looked at this one. */
  context(contextId: string): number {
    return this.#hash("context", contextId);
  }

  /** Of the rows whose reading has met records of the service, which is a part of a context id. */
  service(service: string): number {
    return this.#hash("service", service);
  }

  /** Returns the keys of the rows that a change of the contexts makes stale, besides their own. */
  dependents(contextIds: readonly string[]): number[] {
    const folders = new Set(contextIds.flatMap(foldersOf));
    return distinct([
      ...withFeedbackOwners(contextIds).map((contextId) => this.context(contextId)),
      ...contextIds.filter(isSessionFeedbackContext).map((contextId) => this.name("traced", contextId)),
      ...folders.values().map((folder) => this.#hash("folder", folder)),
    ]);
  }

  /** Returns the keys of a row that `dependents` finds. */
  dependencies({ members, probed, listed }: Row): number[] {
    return [
      ...[...members.slice(1), ...probed].map((contextId) => this.context(contextId)),
      ...listed.map((prefix) => this.#hash("folder", foldersOf(prefix).at(-1) ?? "")),
    ];
  }

  /** Returns the keys of the rows that may have a member with the prefix, although their own id lacks it. */
  reaching(prefix: string): number[] {
    return prefixesOf(prefix).map((branch) => this.#hash("branch", branch));
  }

  /** Returns the keys of the parts that may have the prefix, although their conversation lacks it. */
  leaving(prefix: string): number[] {
    return prefixesOf(prefix).map((branch) => this.#hash("part", branch));
  }

  of(row: ListedRow, twins: readonly ListedRow[]): number[] {
    const services = row.services?.map((service) => this.service(service)) ?? [];
    const labels = isStoreContext(row.id) ? idsInLabels(row.id).map((id) => this.label(id)) : [];
    if (row.kind === "part") {
      const branches = row.probed.map((owner) => this.#hash("part", branchOf(row.id, owner)));
      return distinct([...this.dependencies(row), ...branches, ...labels, ...services]);
    }
    return distinct([
      ...this.dependencies(row),
      ...row.members.slice(1).map((member) => this.#hash("branch", branchOf(member, row.id))),
      ...[row, ...twins].flatMap(({ users }) => users.map((user) => this.user(user))),
      this.name(sideOf(row), row.id),
      ...([row, ...twins].some(mayLackUsers) ? [this.undecided] : []),
      ...labels,
      ...services,
      ...this.#ofMissingUsers(row, orderedHalves([row, ...twins])),
      ...this.#ofEvents(row),
      ...row.steps.flatMap((step) =>
        step.origin !== undefined && isCall(step) ? this.origin(step.origin) : [],
      ),
    ]);
  }

  #ofEvents(row: Row): number[] {
    const telling = tellingOf(row);
    const events = telling === undefined ? [] : heldKeysOf(telling).map((key) => this.event(key));
    return events.concat(row.overlaps?.map(({ id }) => this.overlap(id)) ?? []);
  }

  /** A chat is listed under its first half that has the prefix. So a half counts for the prefixes that all earlier ones lack. */
  #ofMissingUsers(row: ListedRow, halves: readonly ListedRow[]): number[] {
    const decidingFor = (others: readonly ListedRow[]): number[] =>
      others.flatMap(({ id }) => foldersOf(id)).map((folder) => this.decidingFor(folder));
    const unnamed = halves.filter(({ users }) => users.length === 0);
    if (row.users.length > 0) return decidingFor(unnamed);
    const isListed =
      row.source !== undefined && halves.some(({ line }) => line.hasTalk || line.summary.problem !== "");
    if (!isListed || isDuplicate(row, wholeLedger) || unnamed.length < halves.length) return [];
    const place = halves.indexOf(row);
    const branches = halves.slice(0, place).map(({ id }) => branchOf(row.id, id));
    const longest = branches.toSorted((a, b) => b.length - a.length)[0] ?? "";
    return [this.#hash("no user", longest), ...decidingFor(halves.slice(place + 1))];
  }

  #hash(kind: string, text: string): number {
    return Number(Bun.hash.wyhash(`${kind} ${text}`, this.#seed) >> 17n);
  }
}

export function isUndecided({ kind, gap }: Row): boolean {
  return kind === "emptied" || gap !== undefined;
}

/** The savers of LangGraph record the users of a thread beside its payloads, which may be encrypted or pickled. */
export function mayLackUsers(row: ListedRow): boolean {
  return row.source === "langgraph" && row.users.length > 0 ? isUndecided(row) : hasUnreadParts(row);
}

export function hasUnreadParts(row: ListedRow): boolean {
  return isUndecided(row) || row.line.unread !== "";
}

/** Returns the shortest prefix of a member's id that the main context lacks. */
function branchOf(member: string, main: string): string {
  let shared = 0;
  while (shared < member.length && member[shared] === main[shared]) shared += 1;
  return member.slice(0, shared + 1);
}

function prefixesOf(text: string): string[] {
  return Array.from({ length: text.length }, (_, at) => text.slice(0, at + 1));
}

function distinct(keys: readonly number[]): number[] {
  return [...new Set(keys)];
}
