/**
 * One message of the chat store, over all its versions.
 *
 * @module
 */

import { defined } from "../../../core/defined.ts";
import { asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import type { Message, Source, StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { finishNamed } from "../response/finish.ts";
import { objectsIn } from "../words.ts";
import { endingNamed, factsOfCall, factsOfMetadata, failure } from "./facts.ts";
import { withMovedFigures } from "./moved-figures.ts";
import { abridgePiece, bytesOfPiece, keepSources, type Piece, pieceOf, stepStartType } from "./piece.ts";
import { addPiece, type Facts, lastStepOf, messagesOfRun, newStep, placeOf, type Step } from "./run.ts";
import { ToldMessages } from "./told-messages.ts";

export interface Version {
  readonly source: Source;
  readonly labels: Labels | undefined;
  /** The beginning of the run that the version ends, with the sequences of that run's batches. */
  readonly start?: { readonly timeNs: bigint; readonly batches: readonly bigint[] } | undefined;
}

/** The parts that one request has written, or those with which the message was moved in. */
interface Run extends Version {
  readonly isProduced: boolean;
  readonly firstPart: number;
  readonly calls: readonly Facts[];
  /** Of the application's metadata. */
  readonly total: Facts;
  readonly ending: Step["ending"];
}

const runBytes = 256;
const batchBytes = 8;

export class ChatNode {
  readonly parent: ChatNode | undefined;
  /** The node that has the message: this one, unless `save` has stored the message at another place before. */
  readonly holder: ChatNode;
  readonly #questionAbove: ChatNode | undefined;
  messageId: string | undefined;
  #role = "assistant";
  /** By their index in the whole message. Those of an erased version are missing. */
  #pieces: (readonly [index: number, piece: Piece])[] = [];
  readonly #runs: Run[] = [];
  /** The entries of the saved versions. A replaced one still has its words. */
  readonly #savedIn: bigint[] = [];
  /** What a move has brought from the traces, by the entry of its version. */
  readonly #traced = new Map<bigint | undefined, readonly JsonObject[]>();
  readonly #told = new ToldMessages();
  #messages: readonly StoredMessage[] | undefined;
  #keptBytes = 0;

  constructor(parent: ChatNode | undefined, original: ChatNode | undefined) {
    this.parent = parent;
    this.holder = original?.holder ?? this;
    this.#questionAbove = parent?.question;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  /** The question of its turn: itself, or the nearest above it. */
  get question(): ChatNode | undefined {
    return this.holder.#role === "user" ? this : this.#questionAbove;
  }

  addVersion(json: JsonObject, version: Version, abridger: Abridger | undefined): void {
    const keeps = countOf(json["keeps"]);
    const replaced = new Map(this.#pieces.filter(([index]) => index >= keeps));
    this.#pieces = this.#pieces.filter(([index]) => index < keeps);
    for (const piece of replaced.values()) this.#keptBytes -= bytesOfPiece(piece);
    const causes = asObject(asObject(json["run"])["toolCauses"]);
    for (const [offset, part] of objectsIn(json["parts"]).entries()) {
      const hasFailed = part["state"] === "output-error";
      const cause = hasFailed ? firstText(causes[keeps + offset]) : undefined;
      const [piece, earlier] = [
        pieceOf(cause === undefined ? part : { ...part, errorText: cause }, version.source),
        replaced.get(keeps + offset),
      ];
      abridgePiece(piece, abridger);
      // A later version repeats the part, but only the run in which the tool has failed has the cause.
      if (hasFailed && earlier?.hasCause === true) [piece.result, piece.hasCause] = [earlier.result, true];
      else if (cause !== undefined) piece.hasCause = true;
      if (earlier !== undefined) keepSources(piece, earlier);
      this.#pieces.push([keeps + offset, piece]);
      this.#keptBytes += bytesOfPiece(piece);
    }
    this.#role = firstText(json["role"]) ?? this.#role;
    this.messageId = firstText(json["id"]) ?? this.messageId;
    const [first] = this.#runs;
    if (json["run"] !== undefined || first === undefined) {
      this.#runs.push(runOf(json, version));
      this.#keptBytes += runBytes + batchBytes * (version.start?.batches.length ?? 0);
    } else if (json["isSaved"] === true) this.#replace(first, runOf(json, version), "timeMs" in json);
    const traced = objectsIn(asObject(json["moved"])["traced"]);
    if (traced.length > 0) {
      this.#traced.set(version.source.sequence, traced);
      this.#keptBytes += 2 * JSON.stringify(traced).length;
    }
    this.#messages = undefined;
  }

  /** Changes the time of a message that was saved. */
  date(timeNs: bigint): void {
    const [first] = this.#runs;
    if (first !== undefined) this.#runs[0] = { ...first, source: { ...first.source, timeNs } };
    this.#messages = undefined;
  }

  /** The calls that the store has recorded stay as they are. */
  #replace(first: Run, saved: Run, hasOwnTime: boolean): void {
    for (const { source } of [first, saved]) this.#savedIn.push(...(source.alsoIn ?? []), source.sequence);
    this.#keptBytes += 2 * batchBytes;
    if (!first.isProduced) this.#runs[0] = { ...saved, labels: first.labels ?? saved.labels };
    else if (this.#runs.length === 1) this.#runs[0] = { ...first, total: { ...saved.total, ...first.total } };
    if (!hasOwnTime) this.date(first.source.timeNs);
  }

  messages(): readonly StoredMessage[] {
    this.#messages ??= this.#told.of([this.#pieces, this.#runs[0]], () => {
      const own = this.#role === "assistant" ? this.#answer() : this.#asked();
      return withMovedFigures(
        own.map((message) => withEntries(message, this.#savedIn)),
        this.#traced,
      );
    });
    return this.#messages;
  }

  #asked(): Message[] {
    const stages = this.#pieces.flatMap(([, { content }]) => content ?? []);
    const place = placeOf(stages.flatMap(({ source }) => source ?? []));
    const [first] = this.#runs;
    const marks = defined({ messageId: this.messageId, labels: first?.labels, timeNs: first?.source.timeNs });
    return [{ role: this.#role, parts: stages.flatMap(({ parts }) => parts), ...place, ...marks }];
  }

  #answer(): Message[] {
    let at = 0;
    return this.#runs.flatMap((run, number) => {
      const end = this.#runs[number + 1]?.firstPart ?? Infinity;
      const steps: Step[] = [];
      for (let next = this.#pieces[at]; next !== undefined && next[0] < end; next = this.#pieces[(at += 1)])
        addPiece(steps, next[1]);
      settle(steps, run);
      return messagesOfRun(steps, { messageId: this.messageId, labels: run.labels });
    });
  }
}

function withEntries(message: Message, sequences: readonly bigint[]): Message {
  if (sequences.length === 0) return message;
  const all = new Set([...(message.alsoIn ?? []), ...sequences]);
  return { ...message, alsoIn: [...all].filter((sequence) => sequence !== message.sequence) };
}

function runOf(json: JsonObject, version: Version): Run {
  const run = asObject(json["run"]);
  const firstPart = countOf(run["firstPart"]);
  const metadata = firstPart > 0 || "metadata" in run ? run["metadata"] : json["metadata"];
  const error = firstText(run["cause"], run["ending"] === "interrupted" ? undefined : run["error"]);
  return {
    ...version,
    isProduced: json["run"] !== undefined,
    firstPart,
    calls: objectsIn(run["calls"]).map(factsOfCall),
    total: {
      ...factsOfMetadata(asObject(metadata)),
      ...defined({ finish: finishNamed(run["finishReason"]) }),
    },
    ending: error === undefined ? endingNamed(run["ending"]) : failure(error),
  };
}

/** Gives the steps of a run its calls, its ending and its entries. */
function settle(steps: Step[], { calls, total, ending, source, start }: Run): void {
  const started = steps.filter(({ pieces }) => pieces.some(({ type }) => type === stepStartType));
  const called = started.length > 0 ? started : [...steps];
  for (const [at, facts] of calls.entries()) {
    if (called[at] === undefined) steps.push(newStep());
    (called[at] ?? lastStepOf(steps)).facts = facts;
  }
  const last = lastStepOf(steps);
  const { tokens, cost, ...names } = total;
  const lacks = (name: "tokens" | "cost"): boolean => calls.every((call) => call[name] === undefined);
  const firstTimeNs = (start ?? source).timeNs;
  last.facts = {
    ...names,
    ...(lacks("tokens") && defined({ tokens })),
    ...(lacks("cost") && cost !== undefined && { cost, costSinceNs: firstTimeNs }),
    ...last.facts,
  };
  last.ending = ending;
  for (const step of steps) {
    // Feedback on the running answer, and a hit in its deltas, are at the entries of its run.
    const alsoIn = [...(step === last ? (start?.batches ?? []) : []), ...(source.alsoIn ?? [])];
    step.sources.push({ ...source, alsoIn });
    // An answer that broke off may be stored long after its end.
    const isWholeAnswer = step === last && ending === undefined;
    step.timeNs = step === steps[0] && !isWholeAnswer ? firstTimeNs : source.timeNs;
  }
}

function countOf(value: unknown): number {
  return typeof value === "number" && Number.isSafeInteger(value) && value > 0 ? value : 0;
}
