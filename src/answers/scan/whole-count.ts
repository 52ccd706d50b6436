/**
 * A count with percentiles or top groups. A client cannot add its parts up, so the server does: the last answer has the whole
 * result, and the earlier ones have nothing. A server that lacks the earlier parts can therefore begin again.
 *
 * If the groups do not fit in memory, they are divided by a hash, and the selection is read once for each share.
 *
 * @module
 */

import { firstIndexWhere } from "../../core/bisect.ts";
import type { LedgerError } from "../../core/errors.ts";
import { limits } from "../../core/limits.ts";
import { refused } from "../../core/reasons.ts";
import { type Group, type GroupValues, lengthOf, totalRow } from "../../core/tally.ts";
import type { Pricer } from "../../readers/prices/pricer.ts";
import { CountPart } from "./count-part.ts";
import type { CountBounds, CountPage, CountRequest } from "./count-request.ts";
import { Counter } from "./counter.ts";
import { roundingError } from "./distribution.ts";
import { type GroupOrder, groupOrderOf } from "./group-order.ts";
import type { ScanSlot } from "./scan-slot.ts";
import type { ScanCall } from "./scan.ts";
import type { CountPlace } from "./tokens.ts";

const passesMax = 81;
const passesGrowth = 3;
const groupBytes = 400;
const roundedNotice = `some percentiles come from numbers that were rounded by up to ${100 * roundingError}%, since the server has no memory for all: select fewer entries for exact ones`;

/** One reading of the selection. */
interface Pass {
  readonly index: number;
  readonly of: number;
  readonly counter: Counter;
  place: CountPlace;
}

export class WholeCount {
  readonly #request: CountRequest;
  readonly #bytesMax: number;
  readonly #pricer: Pricer;
  readonly #order: GroupOrder;
  readonly #gaps = new Set<string>();
  readonly #notices = new Set<string>();
  #pass: Pass;
  /** The groups of the finished passes that are in the answer so far, in its order. */
  #groups: Group[] = [];
  #valueLength = 0;

  /** Throws INVALID_ARGUMENT. */
  constructor(request: CountRequest, bytesMax: number, pricer: Pricer) {
    this.#pricer = pricer;
    this.#request = request;
    this.#bytesMax = bytesMax;
    this.#order = groupOrderOf(request);
    this.#pass = this.#newPass(0, 1);
  }

  /** An estimate of its memory. */
  get bytes(): number {
    return this.#pass.counter.bytes + this.#groups.length * groupBytes + this.#valueLength;
  }

  /** Does the work of one call. Returns undefined if more is left. After a failure it cannot go on. */
  async advance(call: ScanCall, slot: ScanSlot, bounds: CountBounds): Promise<CountPage | undefined> {
    const { index, of, counter, place } = this.#pass;
    let isFull = false;
    const checkRoom = (): boolean => (isFull ||= !this.#hasRoom(slot));
    const part = new CountPart({ call, slot, request: this.#request, bounds, counter, isFull: checkRoom });
    const next = await part.run(place);
    for (const gap of part.reader.gaps.take()) if (this.#gaps.size <= limits.scanGapsMax) this.#gaps.add(gap);
    for (const notice of part.notices) this.#notices.add(notice);
    if (!this.#request.top && counter.tally.size > limits.countGroupsMax) throw tooManyGroups();
    if (next === undefined) {
      await this.#takeGroups(slot);
      if (index + 1 === of) return this.#answer();
      this.#pass = this.#newPass(index + 1, of);
    } else if (isFull) {
      if (of >= passesMax) throw outOfMemory(this.#bytesMax);
      [this.#groups, this.#valueLength] = [[], 0];
      this.#pass = this.#newPass(0, of * passesGrowth);
    } else this.#pass.place = next;
    return undefined;
  }

  /** A large count also gives way when the memory of all scans runs short. */
  #hasRoom(slot: ScanSlot): boolean {
    const [{ bytes }, bytesMax] = [this.#pass.counter, this.#bytesMax];
    return bytes < bytesMax / 2 || (bytes < bytesMax && slot.freeBytes > bytesMax / 16);
  }

  #newPass(index: number, of: number): Pass {
    const isInShare = (values: GroupValues): boolean => Bun.hash.xxHash32(values.join()) % of === index;
    const options = {
      pricer: this.#pricer,
      exactBytesMax: 0.4 * this.#bytesMax,
      takesGroup: of === 1 ? undefined : isInShare,
    };
    return { index, of, counter: new Counter(this.#request, options), place: {} };
  }

  async #takeGroups(slot: ScanSlot): Promise<void> {
    const [{ counter }, groups] = [this.#pass, this.#groups];
    const top = this.#request.top || Infinity;
    for (const row of counter.tally.groupRows()) {
      if (slot.mustPause) await slot.pause();
      const group = { values: counter.tally.valuesAt(row), totals: counter.totalsAt(row) };
      if (group.totals.percentiles?.error) this.#notices.add(roundedNotice);
      const isBefore = (at: number): boolean => this.#order(group, groups[at] ?? group) < 0;
      if (groups.length === top && !isBefore(top - 1)) continue;
      groups.splice(firstIndexWhere(groups.length, isBefore), 0, group);
      this.#valueLength += lengthOf(group.values);
      if (groups.length > top) this.#valueLength -= lengthOf(groups.pop()?.values ?? []);
      if (groups.length > limits.countGroupsMax || this.#valueLength > limits.countWholeLengthMax)
        throw tooManyGroups();
    }
  }

  #answer(): CountPage {
    const [{ counter }, groups] = [this.#pass, this.#groups];
    const total = counter.totalsAt(totalRow);
    if (total.percentiles?.error) this.#notices.add(roundedNotice);
    return {
      tally: { total, size: groups.length, groups: () => groups },
      gaps: [...this.#gaps],
      notices: [...this.#notices, ...counter.notices],
      nextPageToken: "",
    };
  }
}

function tooManyGroups(): LedgerError {
  const { countGroupsMax, countWholeLengthMax } = limits;
  const text = `a sorted count or one with percentiles gives at most ${countGroupsMax} groups, with ${countWholeLengthMax} characters of values`;
  return refused("PARAMETER_INVALID", text, {
    field: "group_by",
    limit: countGroupsMax,
    remedy: "ask for fewer groups (top, --top), or group by fields with fewer values",
  });
}

function outOfMemory(limit: number): LedgerError {
  return refused("PARAMETER_INVALID", "the groups of this count do not fit in the server's memory", {
    field: "group_by",
    limit,
    remedy: "select fewer entries, or group by fields with fewer or shorter values",
  });
}
