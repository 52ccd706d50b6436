/**
 * The entries of the resumable streams. A producer may be slower than the next request, so each stream is read by itself, and only
 * the `start` entries tell which streams are one answer, and in which order.
 *
 * @module
 */

import { asList, asObject, firstText, type JsonObject } from "../../../core/json-values.ts";
import type { Labels } from "../../../core/labels.ts";
import type { StoredLabels } from "../../labels/stored-labels.ts";
import type { Message } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import { EntryUsers } from "../entry-users.ts";
import type { StoredValue } from "../format-reader.ts";
import { userIn } from "../message-of.ts";
import { endingNamed } from "./facts.ts";
import type { RunMessages } from "./joined-answer.ts";
import { isStep } from "./message-names.ts";
import { Questions, type Reply } from "./questions.ts";
import { sourceOf } from "./run.ts";
import { Stream } from "./stream.ts";
import { stored, ToldMessages } from "./told-messages.ts";

/** The streams of one `UIMessage`. */
export interface StreamedAnswer {
  /** That of its first `start` entry. */
  readonly sequence: bigint;
  readonly messageId: string | undefined;
  readonly reply: Reply | undefined;
  readonly opensTurn: boolean;
  readonly runs: readonly RunMessages[];
  /** For its reading with the saved copies. */
  readonly told: ToldMessages;
}

/** The page's copy of the message that a stream continues. */
interface Continued {
  readonly sequence: bigint;
  readonly messageId: string | undefined;
  readonly stepCount: number;
  readonly callIds: ReadonlySet<string>;
}

interface Run {
  readonly sequence: bigint;
  readonly stream: Stream;
  readonly reply?: Reply | undefined;
  /** Null if it begins a message, and undefined if the application has not said. */
  readonly continues?: Partial<Continued> | null | undefined;
  /** Those that the adapter has recorded, and those of the metadata of its message. */
  labels?: Labels | undefined;
  /** Undefined after a change. */
  read?: RunMessages | undefined;
  readonly joined: ToldMessages;
}

const runBytes = 256;
/** An application may save all its answers under the key of the copies. */
const copiesMax = 16;

export class RecordedStreams {
  readonly users = new EntryUsers();
  /** By their producers, which are named after the sequence of the entry that starts or continues the stream. */
  readonly #byProducer = new Map<string, Run>();
  readonly #runs: Run[] = [];
  /** The copies whose stream has not started, by their sequences. */
  readonly #copies = new Map<unknown, Continued>();
  readonly #questions = new Questions();
  readonly #labels: StoredLabels;
  readonly #abridger: Abridger | undefined;
  #keptBytes = 0;

  constructor(labels: StoredLabels, abridger: Abridger | undefined) {
    this.#labels = labels;
    this.#abridger = abridger;
  }

  get keptBytes(): number {
    return this.#keptBytes;
  }

  get isEmpty(): boolean {
    return this.#runs.length === 0;
  }

  has(producer: string): boolean {
    return this.#byProducer.has(producer);
  }

  addCopy(messages: readonly Message[], { sequence }: StoredValue): void {
    const messageId = messages.find(({ role }) => role === "assistant")?.messageId;
    const stepCount = messages.filter(isStep).length;
    this.#copies.set(Number(sequence), {
      sequence,
      messageId,
      stepCount,
      callIds: new Set(callIdsOf(messages)),
    });
    for (const oldest of this.#copies.keys().take(Math.max(0, this.#copies.size - copiesMax)))
      this.#copies.delete(oldest);
  }

  addStart(start: JsonObject, value: StoredValue): void {
    const { sequence } = asObject(start["continues"]);
    const continues = start["continues"] ? (this.#copies.get(sequence) ?? {}) : (start["continues"] as null);
    this.#copies.delete(sequence);
    const reply = this.#questions.replyOf(start);
    this.#addRun(String(value.sequence), {
      sequence: value.sequence,
      reply,
      continues,
      labels: this.#labels.of(value),
    });
  }

  addState(state: unknown, value: StoredValue): void {
    const run = this.#runOf(value.key.slice("state:".length), value);
    const ending = endingNamed(state);
    if (state === "running") this.#byProducer.set(String(value.sequence), run);
    else if (ending === undefined) return;
    run.stream.end(ending, sourceOf(value));
    run.read = undefined;
  }

  addBatch(chunks: unknown, value: StoredValue): void {
    const run = this.#runOf(value.metadata["producer"] ?? "", value);
    this.#keptBytes -= run.stream.keptBytes;
    for (const metadata of run.stream.addBatch(asList(chunks), sourceOf(value))) {
      this.users.add(userIn(metadata), value);
      run.labels = this.#labels.of(value, run.labels, metadata);
    }
    this.#keptBytes += run.stream.keptBytes;
    run.read = undefined;
  }

  answers(): StreamedAnswer[] {
    const groups: Run[][] = [];
    for (const run of this.#runs) {
      const last = groups.at(-1);
      const relation = last && relationOf(run, last);
      if (relation === "continues") last?.push(run);
      else if (relation === "begins") last?.unshift(run);
      else groups.push([run]);
    }
    return groups.map((runs) => {
      const [first, newest] = [runs[0], runs.at(-1)] as [Run, Run];
      // A stream that has started late is no regeneration of its own continuation.
      const isLate = first.sequence > newest.sequence;
      return {
        sequence: (isLate ? newest : first).sequence,
        messageId: messageIdOf(runs),
        reply: first.reply,
        opensTurn: first.reply !== undefined && !first.continues && (isLate || !first.reply.isRepeated),
        runs: runs.map(readOf),
        told: first.joined,
      };
    });
  }

  #runOf(producer: string, { sequence }: StoredValue): Run {
    return this.#byProducer.get(producer) ?? this.#addRun(producer, { sequence });
  }

  #addRun(producer: string, start: Pick<Run, "sequence" | "reply" | "continues" | "labels">): Run {
    const stream = new Stream(this.#abridger);
    const run = { ...start, stream, joined: new ToldMessages() };
    this.#byProducer.set(producer, run);
    this.#runs.push(run);
    this.#keptBytes += runBytes;
    return run;
  }
}

function readOf(run: Run): RunMessages {
  const { stream, labels, continues } = run;
  run.read ??= {
    messages: stored(stream.messages({ labels })),
    firstStep: continues?.stepCount,
    pageCopy: continues?.sequence,
    isFinished: stream.isFinished,
  };
  return run.read;
}

/** Tells if a run belongs to the answer before it. `begins`: its `start` was stored after that of its continuation. */
function relationOf(run: Run, answer: readonly Run[]): "continues" | "begins" | undefined {
  const [ownId, id] = [messageIdOf([run]), messageIdOf(answer)];
  if (ownId !== undefined && id !== undefined && ownId !== id) return undefined;
  const hasId = ownId !== undefined && ownId === id;
  if (run.continues)
    return hasId || run.reply?.questionId === answer[0]?.reply?.questionId ? "continues" : undefined;
  if (run.continues === undefined) return hasId || beginsWithResult(run) ? "continues" : undefined;
  const callIds = answer[0]?.continues?.callIds;
  if (callIds === undefined) return undefined;
  const isKnown = hasId || callIdsOf(readOf(run).messages).some((callId) => callIds.has(callId));
  return isKnown ? "begins" : undefined;
}

/** Without `generateMessageId`, only the page has an id for a new message. */
function messageIdOf(runs: readonly Run[]): string | undefined {
  for (const { continues, stream } of runs) {
    const id = firstText(continues?.messageId, stream.messageId);
    if (id !== undefined) return id;
  }
  return undefined;
}

function beginsWithResult(run: Run): boolean {
  return readOf(run).messages[0]?.role === "tool";
}

function callIdsOf(messages: readonly Message[]): string[] {
  return messages.flatMap(({ parts }) => parts.flatMap((part) => (part.kind === "call" ? part.id : [])));
}
