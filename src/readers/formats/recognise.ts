/**
 * Tells from a few entries which framework has written a context, and gives its reader.
 *
 * @module
 */

import type { Abridger } from "./abridger.ts";
import { AiSdkReader } from "./ai-sdk/reader.ts";
import { ConversationReader, type ValueOptions } from "./conversation-reader.ts";
import type { FormatReader, HistoryOptions } from "./format-reader.ts";
import type { Sample } from "./format.ts";
import { type Framework, frameworks } from "./formats.ts";
import { SharedContents } from "./otel/shared-contents.ts";
import { TraceReader } from "./otel/trace-reader.ts";
import { messagesIn } from "./plain/reader.ts";

export type Format = Framework | "plain";

const names = Object.keys(frameworks) as Framework[];
/** Bounds the payloads that are parsed to find a plain message. */
const parsedBytesMax = 8 * 2 ** 20;

/** The entries may be in any order. A thread of LangGraph is recognised even if its state has no messages. */
export function formatOf(entries: readonly Sample[]): Format | undefined {
  const format = entries.map(frameworkOf).find((each) => each !== undefined);
  if (format !== undefined) return format;
  if (sharingFrameworkOf(entries) !== undefined) return undefined;
  let bytes = 0;
  const isPlain = entries.some(
    ({ payload }) => (bytes += payload.length) <= parsedBytesMax && messagesIn(payload).length > 0,
  );
  return isPlain ? "plain" : undefined;
}

/** Returns the framework whose shared state or memory the entries are. */
export function sharingFrameworkOf(entries: readonly Sample[]): Framework | undefined {
  return names.find((name) => entries.some((entry) => frameworks[name].isShared?.(entry)));
}

export function frameworkOf(entry: Sample): Framework | undefined {
  return names.find((name) => frameworks[name].recognises(entry));
}

export function readerOf(
  format: Format | "otel",
  options?: HistoryOptions & ValueOptions,
  abridger?: Abridger,
): ConversationReader {
  if (format === "otel")
    return new ConversationReader(() => new TraceReader(new SharedContents(abridger)), {
      wholeBytes: options?.wholeBytes,
    });
  // Streams may follow more saved messages, or a larger one, than the sample of a context has.
  const newReader = (): FormatReader =>
    format === "plain"
      ? new AiSdkReader(abridger, { isPlain: true })
      : new frameworks[format].Reader(abridger);
  return new ConversationReader(newReader, {
    ...options,
    hasUserMetadata: format !== "plain",
  });
}
