/**
 * A thread of LangGraph. Writes, pieces and checkpoints repeat a message many times. The reader keeps it once (`thread.ts`), orders
 * the steps (`timeline.ts`), and shows each message where it first appeared (`replay.ts`).
 *
 * @module
 */

import { stepRecordKey } from "../../../adapters/langgraph/layout.ts";
import type { Caveat } from "../../caveat.ts";
import type { StoredMessage } from "../../message.ts";
import type { Abridger } from "../abridger.ts";
import type { FormatReader, History, HistoryOptions, Outcome, StoredValue } from "../format-reader.ts";
import type { FrameworkFormat, Sample } from "../format.ts";
import { contentKeyOf } from "../history-order.ts";
import { caveatOfType, caveatsOf } from "./caveats.ts";
import { disclosure } from "./disclosure.ts";
import { isLinearThread, isWritten, lessonsOfThread, repeatedMessagesOf } from "./linear-thread.ts";
import { messagesOf } from "./messages.ts";
import { joinedWithRecord } from "./pruned-steps.ts";
import { Player, type Replay } from "./replay.ts";
import { versionKinds } from "./store-words.ts";
import { Thread } from "./thread.ts";
import { Timeline } from "./timeline.ts";
import { hasReadableType, typeOf } from "./values.ts";
import { langGraphEntry } from "./words.ts";
import { langGraphGuide } from "./sender-guide.ts";

const markKey = /^id:[^:]*:[^:]/;
/** An extract, or the beginning of a pruned thread, may have nothing but such pieces. */
const messagesPieceKey = /^value:[^:]*:messages:[\da-z]{8,13}$/;

class LangGraphReader implements FormatReader {
  readonly #thread: Thread;
  readonly #caveats = new Set<Caveat>();
  /** The last result. An unchanged message stays the same object, so that the console does not draw it again. */
  #messages: readonly StoredMessage[] = [];
  #player: Player | undefined;

  constructor(abridger?: Abridger) {
    this.#thread = new Thread(abridger);
  }

  get keptBytes(): number {
    return this.#thread.keptBytes;
  }

  get toldBytes(): number {
    return this.#player?.keptBytes ?? 0;
  }

  dropTelling(): void {
    this.#player = undefined;
  }

  add(value: StoredValue): Outcome {
    if (markKey.test(value.key)) return "read";
    if (value.key === stepRecordKey) return this.#thread.addStepRecord(value) ? "read" : "unreadable";
    const [kind = "", name = "", subject = ""] = value.key.split(":", 3);
    if (!(kind === "value" && subject !== "") && !isCheckpointOrWrite(value)) return "foreign";
    if (hasReadableType(value) && this.#read(kind, name, subject, value)) return "read";
    this.#caveats.add(caveatOfType(typeOf(value)));
    return "unreadable";
  }

  history({ isResumed = false, isForUsers = false }: HistoryOptions = {}): History {
    const thread = this.#thread;
    if (isForUsers) return { messages: [], users: thread.users };
    const whole = this.#replay();
    const replay = isResumed ? { ...whole, slots: whole.slots.filter(isWritten) } : whole;
    const { messages, unrecorded } = joinedWithRecord(messagesOf(replay, thread.nodes), thread.stepRecord);
    this.#messages = messages.map((message, at) => {
      const known = this.#messages[at];
      return known !== undefined && isSame(known, message) ? known : message;
    });
    return {
      messages: isResumed ? [...repeatedMessagesOf(whole), ...this.#messages] : this.#messages,
      users: thread.users,
      entryUsers: thread.users,
      lacksBeginning: replay.lacksBeginning,
      isLinear: isLinearThread(thread, replay),
      lessons: lessonsOfThread(replay),
      caveats: [...this.#caveats, ...caveatsOf(thread, replay, { messages, unrecorded })],
    };
  }

  /** The player is kept once the thread has grown, so that a thread at rest takes no memory for it. */
  #replay(): Replay {
    const thread = this.#thread;
    const timeline = new Timeline(thread.steps());
    const player =
      this.#player?.canGoOn(thread, timeline) === true ? this.#player : new Player(thread.chat.name());
    this.#player = undefined;
    const replay = player.play(thread, timeline);
    if (this.#messages.length > 0) this.#player = player;
    return replay;
  }

  #read(kind: string, name: string, subject: string, value: StoredValue): boolean {
    if (kind === "checkpoint") return this.#thread.addCheckpoint(name, value);
    return kind === "write"
      ? this.#thread.addWrite(name, subject, value)
      : this.#thread.addPiece(name, subject, value);
  }
}

/** A thread is one context, with the namespaces of its subgraphs. */
export const langGraph: FrameworkFormat = {
  recognises: (sample) => isCheckpointOrWrite(sample) || messagesPieceKey.test(sample.key),
  isShared: ({ metadata }) => versionKinds.has(metadata["kind"] ?? "") && "version" in metadata,
  Reader: LangGraphReader,
  wordsOf: langGraphEntry,
  hasParallelBranches: true,
  namesUserAtEachStep: true,
  senderGuide: langGraphGuide,
  copiesOf: () => [],
  disclosure,
};

function isCheckpointOrWrite({ key, metadata }: Sample): boolean {
  return (
    (key.startsWith("checkpoint:") && "id" in metadata) || (key.startsWith("write:") && "call" in metadata)
  );
}

function isSame(one: StoredMessage, other: StoredMessage | undefined): boolean {
  return (
    other !== undefined &&
    hasFactsOf(one, other) &&
    hasFactsOf(other, one) &&
    (one.parts === other.parts || contentKeyOf(one) === contentKeyOf(other)) &&
    one.earlier?.length === other.earlier?.length &&
    (one.earlier ?? []).every((wording, at) => isSame(wording, other.earlier?.[at]))
  );
}

function hasFactsOf(one: StoredMessage, other: StoredMessage): boolean {
  let fact: keyof StoredMessage;
  for (fact in other) if (other[fact] !== one[fact] && fact !== "parts" && fact !== "earlier") return false;
  return true;
}
