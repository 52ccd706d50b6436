/**
 * The stored form of the steps of a row. Each step begins with bits that tell which values follow. Its sequence and time are the
 * differences from the step before.
 *
 * @module
 */

import { areSameLabels, type Labels } from "../../core/labels.ts";
import type { ExtraCounts, Tokens, VisualCounts } from "../../readers/message.ts";
import { type StepCursor, stepKinds, type StepRow } from "../../readers/rows/step-rows.ts";
import { labelPacker, PackedLabels } from "./packed-labels.ts";
import { type Packer, Unpacker } from "./packing.ts";

/** The parts of steps that most questions do not use. The row decodes them on demand. */
export interface StepDetails {
  contextAt(index: number): string;
  marksAt(position: number): StepRow["marks"];
}

type WritableTokens = { -readonly [Name in keyof Tokens]: Tokens[Name] };

const statuses: readonly StepRow["status"][] = ["ok", "error", "pending", "rejected"];

/** The usual ends of a model's call take the numbers after those of the kinds, so that they need no further byte. */
const usualFinishes: readonly StepRow["finish"][] = ["stop", "tool_calls"];
const kindsByNumber = [...stepKinds, ...usualFinishes.map(() => "model" as const)];
const finishesByNumber = [...stepKinds.map(() => undefined), ...usualFinishes];

/** The kind takes the lowest three bits. Frequent values come first, so that most steps need one or two bytes. */
const kindMask = 7;
const hasOrigin = 1 << 3;
const hasRestNs = 1 << 4;
const hasTool = 1 << 5;
const hasRequest = 1 << 6;
const hasDuration = 1 << 7;
const hasOtherContext = 1 << 8;
const hasModel = 1 << 9;
const hasTokens = 1 << 10;
const hasAgent = 1 << 11;
const hasCached = 1 << 12;
const hasReasoning = 1 << 13;
const hasCacheWritten = 1 << 14;
const hasCost = 1 << 15;
const hasError = 1 << 16;
const isRoutine = 1 << 17;
const statusShift = 18;
const statusMask = 3;
const hasProvider = 1 << 20;
const hasExtras = 1 << 21;
const isCostInTotal = 1 << 22;
const hasUser = 1 << 23;
const hasTier = 1 << 24;
const hasVisual = 1 << 25;
const isBilled = 1 << 26;
const hasOtherLabels = 1 << 27;
const hasRareFinish = 1 << 28;
const hasFeedback = 1 << 29;
const isStopped = 1 << 30;
/** The last free bit. It is the sign of what `Unpacker.varint` returns. */
const hasModelAlias = 1 << 31;

/** `contexts` has the context of every step. */
export function packSteps(packer: Packer, steps: readonly StepRow[], contexts: readonly string[]): void {
  const contextIndexes = new Map(contexts.map((id, index) => [id, index]));
  const names = new Map<string, number>();
  /** The first use of a name is followed by its text. */
  const packName = (name: string): void => {
    const isNew = !names.has(name);
    packer.varint(names.getOrInsert(name, names.size));
    if (isNew) packer.text(name);
  };
  const packLabels = labelPacker(packer, steps);
  packer.varint(steps.length);
  let previous: StepRow | undefined;
  for (const step of steps) {
    const { tokens, finish, feedback, labels } = step;
    const isElsewhere = step.contextId !== (previous?.contextId ?? contexts[0]);
    const isRelabelled = !areSameLabels(labels, previous?.labels);
    const bits = bitsOf(step) | (isElsewhere ? hasOtherContext : 0) | (isRelabelled ? hasOtherLabels : 0);
    packer.varint(bits >>> 0);
    if (isElsewhere) packer.varint(contextIndexes.get(step.contextId) ?? 0);
    packer.number(step.sequence - (previous?.sequence ?? 0));
    if (step.requestSequence !== undefined) packer.number(step.sequence - step.requestSequence);
    packer.number(step.timeMs - (previous?.timeMs ?? 0));
    if (step.restNs !== 0) packer.varint(step.restNs);
    for (const name of [step.tool, step.model, step.agent, step.user]) if (name !== undefined) packName(name);
    if (step.error !== undefined) packer.text(step.error);
    const counts = [tokens?.input, tokens?.output, tokens?.cached, tokens?.cacheWritten, tokens?.reasoning];
    for (const value of [...counts, step.cost, step.durationMs])
      if (value !== undefined) packer.number(value);
    if (step.origin !== undefined) packer.double(step.origin);
    if (isRelabelled) packLabels(labels);
    if (bits & hasRareFinish) packName(finish ?? "");
    if (feedback !== undefined)
      for (const count of [feedback.up, feedback.down, feedback.notes]) packer.varint(count);
    if (step.modelAlias !== undefined) packName(step.modelAlias);
    if (tokens?.provider !== undefined) packName(tokens.provider);
    if (tokens?.extras !== undefined) packExtras(packer, tokens.extras);
    if (tokens?.tier !== undefined) packName(tokens.tier);
    previous = step;
  }
}

function bitsOf(step: StepRow): number {
  const bitFor = (value: unknown, bit: number): number => (value === undefined ? 0 : bit);
  const usualFinish = step.kind === "model" ? usualFinishes.indexOf(step.finish) : -1;
  return (
    (usualFinish < 0
      ? stepKinds.indexOf(step.kind) | bitFor(step.finish, hasRareFinish)
      : stepKinds.length + usualFinish) |
    bitFor(step.feedback, hasFeedback) |
    (statuses.indexOf(step.status) << statusShift) |
    (step.isRoutine ? isRoutine : 0) |
    (step.restNs === 0 ? 0 : hasRestNs) |
    bitFor(step.requestSequence, hasRequest) |
    bitFor(step.tool, hasTool) |
    bitFor(step.model, hasModel) |
    bitFor(step.modelAlias, hasModelAlias) |
    bitFor(step.agent, hasAgent) |
    bitFor(step.user, hasUser) |
    bitFor(step.error, hasError) |
    bitFor(step.tokens, hasTokens) |
    bitFor(step.tokens?.cached, hasCached) |
    bitFor(step.tokens?.cacheWritten, hasCacheWritten) |
    bitFor(step.tokens?.reasoning, hasReasoning) |
    bitFor(step.tokens?.provider, hasProvider) |
    bitFor(step.tokens?.extras, hasExtras) |
    bitFor(step.tokens?.extras?.visual, hasVisual) |
    bitFor(step.tokens?.tier, hasTier) |
    bitFor(step.tokens?.isBilled, isBilled) |
    bitFor(step.cost, hasCost) |
    bitFor(step.isCostInTotal, isCostInTotal) |
    bitFor(step.isStopped, isStopped) |
    bitFor(step.durationMs, hasDuration) |
    bitFor(step.origin, hasOrigin)
  );
}

/** Returns each step as an object of its own. */
export function unpackSteps(unpacker: Unpacker, details: StepDetails): StepRow[] {
  const names = new RowNames();
  const labels = new PackedLabels();
  const steps: StepRow[] = [];
  let previous = beforeFirstStep;
  for (let left = unpacker.varint(); left > 0; left -= 1) {
    const step = new PackedStep(details, labels);
    step.read(unpacker, names, previous);
    steps.push(step);
    previous = step;
  }
  return steps;
}

/** Decodes the steps of one row after the other into the same object: allocating steps takes longer than decoding them. */
export class PackedCursor implements StepCursor {
  readonly #unpacker = new Unpacker(new Uint8Array(0), 0);
  readonly #names = new RowNames();
  readonly #labels = new PackedLabels();
  readonly #step = new PackedStep(noDetails, this.#labels);
  #previous = beforeFirstStep;
  #left = 0;

  moveTo(bytes: Uint8Array, offset: number, details: StepDetails): void {
    this.#unpacker.bytes = bytes;
    this.#unpacker.at = offset;
    this.#names.clear();
    this.#labels.clear();
    this.#step.details = details;
    this.#previous = beforeFirstStep;
    this.#left = this.#unpacker.varint();
  }

  next(): StepRow | undefined {
    if (this.#left === 0) return undefined;
    this.#left -= 1;
    this.#step.read(this.#unpacker, this.#names, this.#previous);
    this.#previous = this.#step;
    return this.#step;
  }
}

/** The names that the steps of a row have used so far. */
class RowNames {
  readonly #names: string[] = [];
  #count = 0;

  /** Keeps the memory of the array for the next row. */
  clear(): void {
    this.#count = 0;
  }

  read(unpacker: Unpacker): string | undefined {
    const index = unpacker.varint();
    if (index === this.#count) {
      this.#names[index] = unpacker.name();
      this.#count += 1;
    }
    return this.#names[index];
  }
}

/** The fields are only declared: the engine sizes an object by the assignments in its constructor. */
class PackedStep implements StepRow {
  declare sequence: number;
  declare requestSequence: number | undefined;
  declare timeMs: number;
  declare restNs: number;
  declare kind: StepRow["kind"];
  declare status: StepRow["status"];
  declare isRoutine: boolean;
  declare tool: string | undefined;
  declare model: string | undefined;
  declare modelAlias: string | undefined;
  declare agent: string | undefined;
  declare user: string | undefined;
  declare error: string | undefined;
  declare tokens: WritableTokens | undefined;
  declare cost: number | undefined;
  declare isCostInTotal: true | undefined;
  declare isStopped: true | undefined;
  declare durationMs: number | undefined;
  declare origin: number | undefined;
  declare finish: StepRow["finish"];
  declare feedback: StepRow["feedback"];
  declare private rowLabels: PackedLabels;
  /** The argument of `rowLabels.at`, or 0. */
  declare private labelsAt: number;
  /** Set in a copy that `changed` has given other labels. */
  declare private ownLabels: Labels | undefined;
  declare private position: number;
  declare private contextIndex: number;
  /** Outlasts the steps without tokens that are read into this object. */
  declare private ownTokens: WritableTokens | undefined;
  declare details: StepDetails;

  constructor(details: StepDetails, rowLabels: PackedLabels) {
    this.sequence = 0;
    this.requestSequence = undefined;
    this.timeMs = 0;
    this.restNs = 0;
    this.kind = "run";
    this.status = "ok";
    this.isRoutine = false;
    this.tool = undefined;
    this.model = undefined;
    this.modelAlias = undefined;
    this.agent = undefined;
    this.user = undefined;
    this.error = undefined;
    this.tokens = undefined;
    this.cost = undefined;
    this.isCostInTotal = undefined;
    this.isStopped = undefined;
    this.durationMs = undefined;
    this.origin = undefined;
    this.finish = undefined;
    this.feedback = undefined;
    this.rowLabels = rowLabels;
    this.labelsAt = 0;
    this.ownLabels = undefined;
    this.position = -1;
    this.contextIndex = 0;
    this.ownTokens = undefined;
    this.details = details;
  }

  read(unpacker: Unpacker, names: RowNames, previous: PackedStep): void {
    const bits = unpacker.varint();
    this.position = previous.position + 1;
    this.contextIndex = bits & hasOtherContext ? unpacker.varint() : previous.contextIndex;
    this.sequence = previous.sequence + unpacker.number();
    this.requestSequence = bits & hasRequest ? this.sequence - unpacker.number() : undefined;
    this.timeMs = previous.timeMs + unpacker.number();
    this.restNs = bits & hasRestNs ? unpacker.varint() : 0;
    this.kind = kindsByNumber[bits & kindMask] ?? "run";
    this.status = statuses[(bits >> statusShift) & statusMask] ?? "ok";
    this.isRoutine = (bits & isRoutine) !== 0;
    this.tool = bits & hasTool ? names.read(unpacker) : undefined;
    this.model = bits & hasModel ? names.read(unpacker) : undefined;
    this.agent = bits & hasAgent ? names.read(unpacker) : undefined;
    this.user = bits & hasUser ? names.read(unpacker) : undefined;
    this.error = bits & hasError ? unpacker.text() : undefined;
    this.tokens =
      bits & hasTokens ? unpackTokens(unpacker, bits, (this.ownTokens ??= emptyTokens())) : undefined;
    this.cost = bits & hasCost ? unpacker.number() : undefined;
    this.isCostInTotal = bits & isCostInTotal ? true : undefined;
    this.isStopped = bits & isStopped ? true : undefined;
    this.durationMs = bits & hasDuration ? unpacker.number() : undefined;
    this.origin = bits & hasOrigin ? unpacker.double() : undefined;
    this.labelsAt = bits & hasOtherLabels ? this.rowLabels.skip(unpacker) : previous.labelsAt;
    this.finish =
      bits & hasRareFinish ? (names.read(unpacker) as StepRow["finish"]) : finishesByNumber[bits & kindMask];
    this.feedback = bits & hasFeedback ? unpackFeedback(unpacker) : undefined;
    this.modelAlias = bits & hasModelAlias ? names.read(unpacker) : undefined;
    if (this.tokens === undefined) return;
    this.tokens.provider = bits & hasProvider ? names.read(unpacker) : undefined;
    this.tokens.extras = bits & hasExtras ? unpackExtras(unpacker, bits) : undefined;
    this.tokens.tier = bits & hasTier ? names.read(unpacker) : undefined;
    this.tokens.isBilled = bits & isBilled ? true : undefined;
  }

  get contextId(): string {
    return this.details.contextAt(this.contextIndex);
  }

  get labels(): Labels | undefined {
    return this.labelsAt === 0 ? this.ownLabels : this.rowLabels.at(this.labelsAt);
  }

  set labels(labels: Labels | undefined) {
    this.labelsAt = 0;
    this.ownLabels = labels;
  }

  get marks(): StepRow["marks"] {
    return this.details.marksAt(this.position);
  }
}

const noDetails: StepDetails = { contextAt: () => "", marksAt: () => [] };
/** The base of the first step's differences. */
const beforeFirstStep = new PackedStep(noDetails, new PackedLabels());

function emptyTokens(): WritableTokens {
  return {
    input: 0,
    output: 0,
    cached: undefined,
    cacheWritten: undefined,
    reasoning: undefined,
    provider: undefined,
    extras: undefined,
    tier: undefined,
    isBilled: undefined,
  };
}

function unpackTokens(unpacker: Unpacker, bits: number, target: WritableTokens): Tokens {
  target.input = unpacker.number();
  target.output = unpacker.number();
  target.cached = bits & hasCached ? unpacker.number() : undefined;
  target.cacheWritten = bits & hasCacheWritten ? unpacker.number() : undefined;
  target.reasoning = bits & hasReasoning ? unpacker.number() : undefined;
  return target;
}

function unpackFeedback(unpacker: Unpacker): StepRow["feedback"] {
  return { up: unpacker.varint(), down: unpacker.varint(), notes: unpacker.varint() };
}

function packExtras(packer: Packer, extras: ExtraCounts): void {
  const { writtenForAnHour, audioInput, audioCached, audioOutput, webSearches } = extras;
  for (const count of [writtenForAnHour, audioInput, audioCached, audioOutput, webSearches])
    packer.number(count);
  if (extras.visual === undefined) return;
  const { imageInput, imageCached, imageOutput, videoInput, videoCached, videoOutput } = extras.visual;
  for (const count of [imageInput, imageCached, imageOutput, videoInput, videoCached, videoOutput])
    packer.number(count);
}

function unpackExtras(unpacker: Unpacker, bits: number): ExtraCounts {
  return {
    writtenForAnHour: unpacker.number(),
    audioInput: unpacker.number(),
    audioCached: unpacker.number(),
    audioOutput: unpacker.number(),
    webSearches: unpacker.number(),
    visual: bits & hasVisual ? unpackVisual(unpacker) : undefined,
  };
}

function unpackVisual(unpacker: Unpacker): VisualCounts {
  return {
    imageInput: unpacker.number(),
    imageCached: unpacker.number(),
    imageOutput: unpacker.number(),
    videoInput: unpacker.number(),
    videoCached: unpacker.number(),
    videoOutput: unpacker.number(),
  };
}

/** Each step has a bit for each mark that is set, and above them one that ends the list. */
export function packMarks(packer: Packer, steps: readonly StepRow[]): void {
  for (const { marks } of steps) {
    packer.varint(marks.reduceRight<number>((bits, mark) => 2 * bits + Number(mark !== undefined), 1));
    for (const mark of marks) if (mark !== undefined) packer.fixed(mark, 4);
  }
}

/** Returns the marks of the next step. */
export function unpackMarks(unpacker: Unpacker): StepRow["marks"] {
  const marks: (number | undefined)[] = [];
  for (let bits = unpacker.varint(); bits > 1; bits >>= 1)
    marks.push(bits & 1 ? unpacker.int32() >>> 0 : undefined);
  return marks;
}

export function copyOfStep(step: StepRow): StepRow {
  return {
    contextId: step.contextId,
    sequence: step.sequence,
    requestSequence: step.requestSequence,
    timeMs: step.timeMs,
    restNs: step.restNs,
    kind: step.kind,
    status: step.status,
    isRoutine: step.isRoutine,
    tool: step.tool,
    model: step.model,
    modelAlias: step.modelAlias,
    agent: step.agent,
    user: step.user,
    error: step.error,
    tokens: step.tokens,
    cost: step.cost,
    isCostInTotal: step.isCostInTotal,
    isStopped: step.isStopped,
    durationMs: step.durationMs,
    finish: step.finish,
    labels: step.labels,
    feedback: step.feedback,
    marks: step.marks,
    origin: step.origin,
  };
}
