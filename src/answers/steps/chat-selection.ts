/**
 * The filters that the list of conversations and the usage report share. Both take their chats and steps from here, so the rows of
 * a list add up to the report.
 *
 * @module
 */

import { hasLabels, type Labels } from "../../core/labels.ts";
import { limits } from "../../core/limits.ts";
import type { Period } from "../../core/period.ts";
import { PackedCursor } from "../../indexes/catalog/packed-steps.ts";
import { stepCursorOf } from "../../indexes/catalog/row-body.ts";
import type { Selection } from "../../indexes/search/selection.ts";
import type { RowQuery } from "../../record/store/catalog-store.ts";
import { hasAgent } from "../../readers/agents.ts";
import { countedStepsOf, type OverlapScope, withAttempts, withChat } from "../../readers/overlaps/overlap.ts";
import { isCall, withoutEstimates } from "../../readers/prices/pricer.ts";
import { pairingOf } from "../../readers/rows/chat-pairing.ts";
import type { ListedRow, Row } from "../../readers/rows/row.ts";
import type { StepRow } from "../../readers/rows/step-rows.ts";
import { userValueOf } from "../../readers/rows/step-values.ts";
import { isTime, ownTimesOf } from "../../readers/summary.ts";
import { completedSteps } from "../../readers/twins/copied-users.ts";
import { orderedHalves } from "../../readers/twins/step-pairs.ts";
import { StepFilter } from "./step-filter.ts";

/** An empty value selects all. */
export interface ChatFilters {
  readonly prefix: string;
  /** Only the list has them. An id must also begin with one. */
  readonly prefixes?: readonly string[];
  readonly user: string;
  readonly agent: string;
  readonly labels: readonly string[];
  readonly period: Period;
}

export interface ChatRows<Half extends Row = Row> {
  readonly halves: readonly Half[];
  /** The selected traces that may be the same chat. A stored call that one of them has too counts there. */
  readonly doubtful?: readonly Row[] | undefined;
  /** The origins of its calls that count in a fork. */
  readonly forked?: ReadonlySet<number> | undefined;
}

export interface SelectedSteps {
  /** Each once, whichever halves have it. */
  readonly steps: readonly StepRow[];
  /** Those of them whose cost and tokens do not count in another selected conversation. */
  readonly spent: readonly StepRow[];
  /** True if the chat has no other steps. */
  readonly hasAll: boolean;
  /** True if it also shares none with another conversation. */
  readonly isWhole: boolean;
}

export const allTime: Period = { sinceNs: undefined, untilNs: undefined };

/** Methods take all halves of a chat, in any order. */
export class ChatSelection {
  /** The milliseconds of the period; undefined for all time. */
  readonly during: RowQuery["during"];
  readonly overlapScope: OverlapScope;
  readonly #filters: ChatFilters;
  /** As a step has it. */
  readonly #user: string;
  readonly #stepFilter: StepFilter;
  /** A list asks for the steps of a chat several times. */
  readonly #selected = new WeakMap<ChatRows, SelectedSteps>();
  readonly #paired = new WeakMap<ChatRows, ChatSteps>();
  readonly #plainlyWhole = new WeakMap<ChatRows, boolean>();
  readonly #packed = new PackedCursor();
  /** Those of the last step. The steps of a turn share the array, so they are tested once. */
  #labels: Labels | undefined;
  #hasWantedLabels: boolean;

  constructor(filters: ChatFilters) {
    const { prefix, user, labels, period } = filters;
    this.during = millisecondsOf(period);
    this.overlapScope = { includes: (id) => this.hasId(id), isByUser: user !== "" };
    this.#filters = filters;
    this.#user = userValueOf(user);
    this.#stepFilter = new StepFilter(stepSelectionOf(prefix, period), withoutEstimates);
    this.#hasWantedLabels = hasLabels(undefined, labels);
  }

  /** Takes the id under which a chat is listed. It selects the whole chat, wherever its halves and members are stored. */
  hasId(id: string): boolean {
    const { prefix, prefixes = [] } = this.#filters;
    return id.startsWith(prefix) && (prefixes.length === 0 || prefixes.some((each) => id.startsWith(each)));
  }

  hasUser(halves: readonly Row[]): boolean {
    const { user } = this.#filters;
    return user === "" || halves.some(({ users }) => users.includes(user));
  }

  hasAgent(halves: readonly Row[]): boolean {
    return this.#filters.agent === "" || hasAgent(halves, this.#filters.agent);
  }

  /** Tests the user and the labels of a step in a selected chat. */
  hasTurnOf(step: StepRow): boolean {
    const { user } = step;
    if (user !== undefined && this.#user !== "" && user !== this.#user) return false;
    const { labels } = step;
    if (labels !== this.#labels) this.#hasWantedLabels = hasLabels(labels, this.#filters.labels);
    this.#labels = labels;
    return this.#hasWantedLabels;
  }

  /** If true, `stepsOf` is whole and the chat is in the period. It holds for most chats, and makes no object for a step. */
  isPlainlyWhole(chat: ChatRows): boolean {
    return this.#plainlyWhole.getOrInsertComputed(chat, () => {
      const { halves, doubtful = [], forked } = chat;
      const [only] = halves;
      if (only === undefined || halves.length + doubtful.length > 1) return false;
      if (only.overlaps !== undefined || forked !== undefined) return false;
      const cursor = stepCursorOf(only, this.#packed);
      let hasSteps = false;
      for (let step; (step = cursor.next()) !== undefined; hasSteps = true)
        if (!isTime(step.timeMs) || !this.#stepFilter.isInPeriod(step) || !this.hasTurnOf(step)) return false;
      return hasSteps;
    });
  }

  stepsOf(chat: ChatRows): SelectedSteps {
    return this.#selected.getOrInsertComputed(chat, () => {
      const { steps: all, copies, storedOrigins } = this.#allStepsOf(chat);
      const { forked } = chat;
      const isCopy = (step: StepRow): boolean =>
        copies?.has(step) === true || forked?.has(storedOrigins?.get(step) ?? step.origin ?? 0) === true;
      const steps = all.filter((step) => this.#stepFilter.isInPeriod(step) && this.hasTurnOf(step));
      const hasAll = steps.length === all.length;
      const isWhole =
        hasAll &&
        !copies?.size &&
        forked === undefined &&
        chat.halves.every(({ overlaps }) => overlaps === undefined);
      return {
        steps,
        spent: (copies ?? forked) === undefined ? steps : steps.filter((step) => !isCopy(step)),
        hasAll,
        isWhole,
      };
    });
  }

  /** Returns the origins of the calls in the period. As in a count, they keep their copies from counting whatever their turns are. */
  originsOf(chat: ChatRows): number[] {
    const { steps, storedOrigins } = this.#allStepsOf(chat);
    return steps
      .filter((step) => isCall(step) && this.#stepFilter.isInPeriod(step))
      .flatMap((step) => storedOrigins?.get(step) ?? step.origin ?? []);
  }

  /** Returns the selected times at which something was said or failed. A message without a step has no user or labels. */
  timesOf(chat: ChatRows<ListedRow>): number[] {
    const { halves } = chat;
    const { user, labels } = this.#filters;
    const isByTurn = labels.length > 0 || (user !== "" && hasSeveralUsers(halves));
    const lines = isByTurn ? [] : halves.map(({ line }) => line);
    return ownTimesOf(lines, this.stepsOf(chat).steps).filter((timeMs) => isDuring(timeMs, this.during));
  }

  isInPeriod(chat: ChatRows<ListedRow>): boolean {
    return this.during === undefined || this.isPlainlyWhole(chat) || this.timesOf(chat).length > 0;
  }

  #allStepsOf(chat: ChatRows): ChatSteps {
    return this.#paired.getOrInsertComputed(chat, () => stepsOfChat(chat, this.overlapScope));
  }
}

/** Returns the selection of a count that finds the steps of a prefix and a period. */
export function stepSelectionOf(prefix: string, period: Period): Selection {
  return {
    contexts: { id: prefix, isPrefix: true },
    text: "",
    filters: [],
    timeField: "step.time",
    ...period,
  };
}

export function isDuring(timeMs: number, during: RowQuery["during"]): boolean {
  return during === undefined || (timeMs >= during.firstMs && timeMs <= during.lastMs);
}

export function hasSeveralUsers(halves: readonly ListedRow[]): boolean {
  return (
    halves.some((half) => half.users.length > 1 && half.steps[0]?.user !== undefined) || isShared(halves)
  );
}

export function isShared(halves: readonly ListedRow[]): boolean {
  return halves.some(({ line }) => line.byUser !== undefined);
}

export function millisecondsOf({ sinceNs, untilNs }: Period): RowQuery["during"] {
  if ((sinceNs ?? untilNs) === undefined) return undefined;
  const msOf = (ns: bigint): number => Math.max(0, Number(ns / 1_000_000n));
  return { firstMs: msOf(sinceNs ?? 0n), lastMs: msOf((untilNs ?? limits.timeNsMax) - 1n) };
}

interface ChatSteps {
  /** As a count has them. */
  readonly steps: readonly StepRow[];
  /** Those that count in another telling. */
  readonly copies?: ReadonlySet<StepRow>;
  /** For each that counts in the place of a stored step: the origin of that. */
  readonly storedOrigins?: ReadonlyMap<StepRow, number>;
}

function stepsOfChat({ halves, doubtful = [] }: ChatRows, scope: OverlapScope): ChatSteps {
  const ordered = orderedHalves(halves);
  const [first, ...twins] = ordered;
  if (first === undefined) return { steps: [] };
  if (twins.length + doubtful.length === 0 && first.overlaps === undefined) return { steps: first.steps };
  if (twins.length > 0 && first.standIn !== undefined) return { steps: first.standIn.steps };
  const { standIns, storedOrigins: paired } = pairingOf(
    first,
    new Map([...twins, ...doubtful].map((row) => [row.id, row])),
  );
  const joined = completedSteps(ordered, standIns);
  const elsewhere = new Set(doubtful.flatMap(({ steps }) => steps));
  const ownScope = withChat(
    scope,
    ordered.map(({ id }) => id),
  );
  const [steps, copies, storedOrigins] = [[] as StepRow[], new Set<StepRow>(), new Map<StepRow, number>()];
  for (const half of ordered) {
    const counted = countedStepsOf(half, ownScope, joined);
    for (const step of withAttempts(half.steps, counted.attempts)) {
      const standIn = standIns.get(step);
      if (standIn !== undefined && !elsewhere.has(standIn)) continue;
      const completed = counted.completed.get(step) ?? step;
      steps.push(completed);
      const origin = paired.get(step);
      if (origin !== undefined) storedOrigins.set(completed, origin);
      if (standIn !== undefined || counted.copies.has(step)) copies.add(completed);
    }
  }
  return { steps, copies, storedOrigins };
}
