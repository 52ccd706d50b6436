/**
 * The stored form of a row, without its line: a short head, and then its stand-in, users, contexts, steps and marks. The last
 * four are decoded at their first use. A new field gets a bit of its own, here or in a line or step, so that earlier rows still decode.
 *
 * @module
 */

import type { StepCursor, StepRow } from "../../readers/rows/step-rows.ts";
import { catalogRevision } from "./manifest.ts";
import {
  copyOfStep,
  type PackedCursor,
  packMarks,
  packSteps,
  type StepDetails,
  unpackMarks,
  unpackSteps,
} from "./packed-steps.ts";
import { packHistory, packOverlaps, unpackHistory, unpackOverlaps } from "./packed-overlaps.ts";
import { Packer, Unpacker } from "./packing.ts";
import type { Row, RowGap } from "../../readers/rows/row.ts";

interface Contexts extends Pick<Row, "members" | "probed" | "listed"> {
  /** The contexts of steps that are no members. */
  readonly others: readonly string[];
}

const kinds: readonly Row["kind"][] = ["conversation", "part", "emptied"];
const kindMask = 3;
const hasSource = 1 << 2;
const hasGap = 1 << 3;
const hasRelatives = 1 << 4;
const hasNotices = 1 << 5;
const hasStandIn = 1 << 6;
const hasAgents = 1 << 7;
const hasHistory = 1 << 8;
const hasOverlaps = 1 << 9;
const hasServices = 1 << 10;
const hasSenders = 1 << 11;
const ownsMembers = 1 << 12;
/** The bits from here on are the revision that has read the row, or 0 for an earlier one. */
const revisionShift = 14;
const none: readonly string[] = [];

export function encodeBody(row: Row, standIn?: Row): Uint8Array {
  const { id, source, gap, twins, doubtful, notices, agents, history, overlaps, services, members, steps } =
    row;
  const isRelated = twins.length + doubtful.length > 0;
  const packer = new Packer();
  packer.varint(
    kinds.indexOf(row.kind) |
      (source === undefined ? 0 : hasSource) |
      (gap === undefined ? 0 : hasGap) |
      (isRelated ? hasRelatives : 0) |
      (notices.length === 0 ? 0 : hasNotices) |
      (standIn === undefined ? 0 : hasStandIn) |
      (agents === undefined ? 0 : hasAgents) |
      (services === undefined ? 0 : hasServices) |
      (row.senders === undefined ? 0 : hasSenders) |
      (row.ownsMembers === true ? ownsMembers : 0) |
      (history === undefined ? 0 : hasHistory) |
      (overlaps === undefined ? 0 : hasOverlaps) |
      (row.isOutdated === true ? 0 : catalogRevision << revisionShift),
  );
  if (source !== undefined) packer.text(source);
  if (gap !== undefined) for (const text of [gap.cause, gap.text]) packer.text(text);
  if (isRelated) for (const ids of [twins, doubtful]) packer.ids(ids, id);
  if (notices.length > 0) packer.texts(notices);
  if (agents !== undefined) packer.texts(agents);
  if (history !== undefined) packer.section((section) => packHistory(section, history));
  if (overlaps !== undefined) packOverlaps(packer, overlaps, id);
  if (services !== undefined) packer.section((section) => section.texts(services));
  if (standIn !== undefined) packer.sized(encodeBody(standIn));
  const others = [...new Set(steps.map(({ contextId }) => contextId)).difference(new Set(members))];
  packer.section((section) => {
    section.texts(row.users);
    // A server that does not know them passes over the rest of a section.
    if (row.senders !== undefined) section.texts(row.senders);
  });
  packer.section((section) => {
    for (const ids of [members, row.probed, row.listed, others]) section.ids(ids, id);
  });
  packer.section((section) => packSteps(section, steps, [...members, ...others]));
  packMarks(packer, steps);
  return packer.take();
}

/**
 * The bytes have passed their checksum, and do not change. Further bytes may follow the body. The row and its steps have getters,
 * which a spread leaves out: use `copyOf`.
 */
export function decodeBody(id: string, bytes: Uint8Array): Row {
  return new PackedRow(id, bytes, 0);
}

/** Returns the row as plain objects, with any further fields that it was given, and without its stand-in. */
export function copyOf<Copied extends Row>(row: Copied): Copied {
  const { users, members, probed, listed, history, services, senders, steps } = row;
  return { ...row, users, members, probed, listed, history, services, senders, steps: steps.map(copyOfStep) };
}

/** Is faster than `steps` for a stored row, to which it moves `packed`. Once `steps` has been used, it gives those objects. */
export function stepCursorOf(row: Pick<Row, "steps">, packed: PackedCursor): StepCursor {
  return row instanceof PackedRow && row.attach(packed) ? packed : new ListCursor(row.steps);
}

class ListCursor implements StepCursor {
  readonly #steps: readonly StepRow[];
  #position = 0;

  constructor(steps: readonly StepRow[]) {
    this.#steps = steps;
  }

  next(): StepRow | undefined {
    return this.#steps[this.#position++];
  }
}

class PackedRow implements Row, StepDetails {
  readonly kind: Row["kind"];
  readonly id: string;
  readonly source: Row["source"];
  readonly gap: RowGap | undefined;
  readonly twins: readonly string[];
  readonly doubtful: readonly string[];
  readonly notices: readonly string[];
  readonly agents: Row["agents"];
  readonly overlaps: Row["overlaps"];
  readonly ownsMembers: true | undefined;
  readonly isOutdated: true | undefined;
  readonly #bytes: Uint8Array;
  readonly #standIn: Row | undefined;
  readonly #historyAt: number | undefined;
  readonly #servicesAt: number | undefined;
  readonly #hasSenders: boolean;
  readonly #usersAt: number;
  readonly #contextsAt: number;
  readonly #stepsAt: number;
  readonly #marksAt: number;
  #users: readonly string[] | undefined;
  #contexts: Contexts | undefined;
  #steps: readonly StepRow[] | undefined;
  #marks: readonly StepRow["marks"][] | undefined;

  constructor(id: string, bytes: Uint8Array, offset: number) {
    const unpacker = new Unpacker(bytes, offset);
    const bits = unpacker.varint();
    this.kind = kinds[bits & kindMask] ?? "emptied";
    this.id = id;
    this.source = bits & hasSource ? (unpacker.name() as Row["source"]) : undefined;
    this.gap =
      bits & hasGap ? { cause: unpacker.name() as RowGap["cause"], text: unpacker.text() } : undefined;
    this.twins = bits & hasRelatives ? unpacker.ids(id) : none;
    this.doubtful = bits & hasRelatives ? unpacker.ids(id) : none;
    this.notices = bits & hasNotices ? unpacker.texts() : none;
    this.agents = bits & hasAgents ? unpacker.texts() : undefined;
    this.#historyAt = bits & hasHistory ? unpacker.skipSection() : undefined;
    this.overlaps = bits & hasOverlaps ? unpackOverlaps(unpacker, id) : undefined;
    this.#servicesAt = bits & hasServices ? unpacker.skipSection() : undefined;
    this.#hasSenders = (bits & hasSenders) !== 0;
    this.ownsMembers = bits & ownsMembers ? true : undefined;
    this.isOutdated = bits >> revisionShift < catalogRevision ? true : undefined;
    this.#bytes = bytes;
    this.#standIn =
      bits & hasStandIn ? new PackedRow(this.twins[0] ?? id, bytes, unpacker.skipSection()) : undefined;
    this.#usersAt = unpacker.skipSection();
    this.#contextsAt = unpacker.skipSection();
    this.#stepsAt = unpacker.skipSection();
    this.#marksAt = unpacker.at;
  }

  get standIn(): Row | undefined {
    return this.#standIn;
  }

  get history(): Row["history"] {
    return this.#historyAt === undefined ? undefined : unpackHistory(this.#from(this.#historyAt));
  }

  get services(): Row["services"] {
    return this.#servicesAt === undefined ? undefined : this.#from(this.#servicesAt).texts();
  }

  get users(): readonly string[] {
    return (this.#users ??= this.#from(this.#usersAt).texts());
  }

  get senders(): Row["senders"] {
    if (!this.#hasSenders) return undefined;
    const unpacker = this.#from(this.#usersAt);
    unpacker.texts();
    return unpacker.texts();
  }

  get members(): readonly string[] {
    return this.#allContexts().members;
  }

  get probed(): readonly string[] {
    return this.#allContexts().probed;
  }

  get listed(): readonly string[] {
    return this.#allContexts().listed;
  }

  get steps(): readonly StepRow[] {
    return (this.#steps ??= unpackSteps(this.#from(this.#stepsAt), this));
  }

  /** Moves the cursor to its steps. Returns false if these are decoded already. */
  attach(cursor: PackedCursor): boolean {
    if (this.#steps !== undefined) return false;
    cursor.moveTo(this.#bytes, this.#stepsAt, this);
    return true;
  }

  contextAt(index: number): string {
    const { members, others } = this.#allContexts();
    return members[index] ?? others[index - members.length] ?? this.id;
  }

  marksAt(position: number): StepRow["marks"] {
    if (this.#marks === undefined) {
      const { steps } = this;
      const unpacker = this.#from(this.#marksAt);
      this.#marks = steps.map(() => unpackMarks(unpacker));
    }
    return this.#marks[position] ?? [];
  }

  #allContexts(): Contexts {
    if (this.#contexts === undefined) {
      const unpacker = this.#from(this.#contextsAt);
      const next = (): string[] => unpacker.ids(this.id);
      this.#contexts = { members: next(), probed: next(), listed: next(), others: next() };
    }
    return this.#contexts;
  }

  #from(offset: number): Unpacker {
    return new Unpacker(this.#bytes, offset);
  }
}
