/**
 * The part of a framework's entry that people search for, without its bookkeeping.
 *
 * @module
 */

import type { Entry } from "../../../core/entry.ts";

/** One value of the payload. */
export interface Content {
  readonly value: unknown;
  readonly label?: string;
  /** Tells equal texts of different messages apart. Empty for a copy that does not say which message it repeats. */
  readonly messageId: string;
  /** True if no other entry repeats the value. */
  readonly isUnique?: boolean;
}

export interface FrameworkEntry {
  readonly framework: "langgraph" | "ai-sdk" | "claude" | "telemetry";
  readonly contents: readonly Content[];
  /** Of a span or log record. Copies in different conversations are different messages. */
  readonly conversation?: string | undefined;
  /** True for the span of a tool, whose name, arguments and result are shown together. */
  readonly isToolCall?: boolean;
  /** Of chunks of the AI SDK: the sequence at which their producer began. */
  readonly stream?: number;
}

export function metadataValue({ metadata }: Entry, wanted: string): string | undefined {
  return metadata.find(([name]) => name === wanted)?.[1];
}
