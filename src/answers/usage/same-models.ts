/**
 * Finds the names that are one model. A failed call has only the name that was asked for, and the others the one that has answered.
 *
 * @module
 */

import { compareCodePoints } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { isSameModel, mayAnswerAs, type ModelName, modelNameOf } from "../../readers/model-names.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";

export interface JoinedModel {
  readonly name: string;
  readonly names: readonly string[];
}

interface Seen extends ModelName {
  readonly name: string;
  hasAnswered: boolean;
  failures: number;
  lastMs: number;
}

const sampleTokens = { input: 1000, output: 1000 };

export class SameModels {
  readonly #pricer: Pricer;
  readonly #seen = new Map<string, Seen>();
  /** By the name that was asked for, where the names alone do not show it. */
  readonly #answerers = new Map<string, Set<Seen>>();

  constructor(pricer: Pricer) {
    this.#pricer = pricer;
  }

  get isCut(): boolean {
    return this.#answerers.size === limits.usageNamesMax;
  }

  /** The caller bounds the number of models. */
  add({ model, modelAlias, status, isStopped, timeMs }: StepRow): void {
    if (!model) return;
    const seen = this.#seen.getOrInsertComputed(model, unseen);
    if (timeMs > seen.lastMs) seen.lastMs = timeMs;
    if (status === "error") seen.failures += 1;
    else if (isStopped !== true) seen.hasAnswered = true;
    if (modelAlias !== undefined) this.#addAnswerer(modelAlias, seen);
  }

  merge(other: SameModels): void {
    for (const { name, lastMs, failures, hasAnswered } of other.#seen.values()) {
      const seen = this.#seen.getOrInsertComputed(name, unseen);
      seen.lastMs = Math.max(seen.lastMs, lastMs);
      seen.failures += failures;
      seen.hasAnswered ||= hasAnswered;
    }
    for (const [alias, answerers] of other.#answerers)
      for (const { name } of answerers)
        this.#addAnswerer(alias, this.#seen.getOrInsertComputed(name, unseen));
  }

  /** Only a failure joins names: without one, the figures of each name are right. */
  joined(): JoinedModel[] {
    const all = [...this.#seen.values()];
    const byBase = Map.groupBy(all, ({ base }) => base);
    const groupOf = new Map(all.map((seen) => [seen, [seen]]));
    for (const asked of all.filter(({ failures }) => failures > 0))
      for (const other of this.#answerersOf(asked, byBase.get(asked.base) ?? [])) {
        const [group = [], added = []] = [groupOf.get(asked), groupOf.get(other)];
        if (group === added) continue;
        group.push(...added);
        for (const seen of added) groupOf.set(seen, group);
      }
    return [...new Set(groupOf.values())].filter(({ length }) => length > 1).map(joinedOf);
  }

  #addAnswerer(alias: string, seen: Seen): void {
    const answerers = this.#answerers.get(alias);
    if (answerers !== undefined) answerers.add(seen);
    else if (!this.isCut) this.#answerers.set(alias, new Set([seen]));
  }

  #answerersOf(asked: Seen, ofSameBase: readonly Seen[]): Seen[] {
    // A sender that answers with its provider in the name tells that provider's calls from the others.
    const byName = ofSameBase.filter(
      (other) => mayAnswerAs(asked, other) && (!asked.hasAnswered || asked.route === other.route),
    );
    const proven = [...(this.#answerers.get(asked.name) ?? [])];
    const [fullest] = proven.toSorted(
      (a, b) => b.route.length - a.route.length || compareCodePoints(a.name, b.name),
    );
    // A router or a fallback answers a request with other models.
    if (fullest === undefined || proven.some((other) => !isSameModel(other, fullest))) return byName;
    const isOtherModel =
      !isSameModel(fullest, asked) &&
      (byName.some(({ hasAnswered }) => hasAnswered) || this.#hasOtherPrice(asked, proven));
    return isOtherModel ? byName : [...byName, ...proven];
  }

  #hasOtherPrice(asked: Seen, answerers: readonly Seen[]): boolean {
    const priceOf = ({ name }: Seen): number | undefined =>
      this.#pricer.costOf({
        kind: "model",
        model: name,
        tokens: sampleTokens,
        cost: undefined,
        timeMs: asked.lastMs,
      });
    const price = priceOf(asked);
    return price !== undefined && answerers.every((other) => priceOf(other) !== price);
  }
}

function unseen(name: string): Seen {
  return { name, ...modelNameOf(name), hasAnswered: false, failures: 0, lastMs: 0 };
}

/** It has the name that has answered. Among several it has the one that was asked for, which is mostly the shortest. */
function joinedOf(group: readonly Seen[]): JoinedModel {
  const answering = group.filter(({ hasAnswered }) => hasAnswered);
  const candidates = answering.length === 1 ? answering : group.filter(({ failures }) => failures > 0);
  const [name = ""] = candidates
    .map((seen) => seen.name)
    .sort((a, b) => a.length - b.length || compareCodePoints(a, b));
  return { name, names: group.map((seen) => seen.name).sort(compareCodePoints) };
}
