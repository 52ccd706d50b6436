/**
 * The record of one request to a chat store: the facts of an answer that its `UIMessage` lacks.
 *
 * @module
 */

import type { UiMessage } from "./message.ts";
import type { Moved } from "./moved.ts";

/** The type of a stored event with the fields of a `ModelCall`. Pages never get this event. */
export const modelCallType = "model-call";

/**
 * Names the cause of a failed tool on its event, in the producer's memory. Stored events lack it, because a store of version 0.6.0
 * would replay it to a page. So only the stored answer has it, in `toolCauses`.
 */
export const toolCauseKey = Symbol("tool cause");

export interface ModelCall {
  readonly model?: string;
  readonly provider?: string;
  readonly responseId?: string;
  readonly finishReason?: string;
  readonly rawFinishReason?: string;
  /** Without the time of its tools. The SDK reports it from version 7 on. */
  readonly durationMs?: number;
  /** The SDK's `LanguageModelUsage`. */
  readonly usage?: unknown;
  readonly providerMetadata?: unknown;
}

export type RunEnding = "finished" | "stopped" | "failed" | "interrupted";

export interface Run {
  readonly ending: RunEnding;
  /** The index of the run's first part in the whole message. */
  readonly firstPart: number;
  /** True if the last part is a `step-start` that a page lacks: the SDK shows it only with the next change of the message. */
  readonly hasUnseenStep?: true;
  readonly finishReason?: string;
  /** The error as the page saw it. */
  readonly error?: string;
  /** The error before it was masked for the page. */
  readonly cause?: string;
  /** The HTTP status of that error. */
  readonly status?: number;
  /** The parts that the model's history lacked after a refusal, each as `NODE:INDEX`. */
  readonly withheld?: readonly string[];
  /** The errors of this run's tools before they were masked, by the index of their part in the whole message. */
  readonly toolCauses?: Readonly<Record<number, string>>;
  /** One for each finished step, or for a refused request that names its model, if the store saw the model's result. */
  readonly calls?: readonly ModelCall[];
  /** Only for a run that continues a message: the metadata that this run wrote. */
  readonly metadata?: unknown;
}

/** False for a run that a stop, a failure or a limit of the model has cut off. */
export function hasEndedInOrder({ ending, finishReason }: Run): boolean {
  return ending === "finished" && ["stop", "tool-calls", undefined].includes(finishReason);
}

/** The payload of a chat store's `message` entry. */
export interface StoredMessage extends UiMessage {
  /** The number of leading parts of the previous version that come before `parts`. */
  readonly keeps?: number;
  readonly run?: Run;
  /** True for a version that `save` has stored. */
  readonly isSaved?: true;
  /** The time that `save` was given for it. */
  readonly timeMs?: number;
  /** The node that has the same message, if a later `save` has put it after other messages. */
  readonly copyOf?: string;
  readonly moved?: Moved;
}
