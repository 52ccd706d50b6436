/**
 * Tells from its bytes what a payload is. What its metadata claims does not count.
 *
 * @module
 */

import { hex } from "../../src/core/hex.ts";
import { decodeUtf8 } from "../../src/core/utf8.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Part } from "../../src/readers/message.ts";
import { messagesIn } from "../../src/readers/formats/plain/reader.ts";
import { count, size } from "../shell/format.ts";
import { isJsonText } from "../../src/core/readable-payload.ts";
import { shortened } from "../../src/core/json-view.ts";
import { isAmbiguous, lineOf, trimmed } from "./json.ts";
import { duration, spansOf } from "./spans.ts";

export type View = "Conversation" | "Trace" | "JSON" | "Text" | "Image" | "Hex";

export interface Reading {
  /** The views that fit, the best one first. */
  readonly views: readonly [View, ...View[]];
  /** The ending of a file with this payload. */
  readonly ending: string;
  readonly tag?: string | undefined;
  readonly line: string;
}

const imageStarts =
  /^(?:(?<png>89504e470d0a1a0a)|(?<jpeg>ffd8ff)|(?<gif>474946383[79]61)|(?<webp>52494646.{8}57454250))/;

export function imageFormatOf(bytes: Uint8Array): string | undefined {
  const formats = imageStarts.exec(hex(bytes.subarray(0, 12)))?.groups ?? {};
  return Object.entries(formats).find(([, start]) => start)?.[0];
}

/** Returns `read` with its results kept while their entries exist. */
function cached<T>(read: (payload: Uint8Array) => T): (entry: Entry) => T {
  const results = new WeakMap<Entry, T>();
  return (entry) => {
    const result = results.get(entry) ?? read(entry.payload);
    results.set(entry, result);
    return result;
  };
}

export const readingOf = cached((payload): Reading => {
  const image = imageFormatOf(payload);
  if (image) return { views: ["Image", "Hex"], ending: image, tag: image, line: size(payload.length) };
  const binary: Reading = { views: ["Hex"], ending: "bin", tag: "binary", line: size(payload.length) };
  let text: string;
  try {
    text = decodeUtf8(payload);
  } catch {
    return binary;
  }
  if (text.includes("\0")) return { ...binary, views: ["Hex", "Text"] };
  if (!isJsonText(text))
    return { views: ["Text", "Hex"], ending: "txt", tag: text ? "" : "empty", line: shortened(text) };
  const json = trimmed(payload);
  const views = ["JSON", "Text", "Hex"] as const;
  // Most payloads have neither shape, which a search tells much faster than reading them.
  const last =
    /"(content|from|parts|refusal|(tool|function)_?call)/i.test(text) &&
    !isAmbiguous(json) &&
    messagesIn(json).at(-1);
  if (last) {
    const line = last.parts.slice(0, 3).map(lineOfPart).join(" ").trim();
    return {
      views: ["Conversation", ...views],
      ending: "json",
      tag: shortened(last.role),
      line: shortened(line),
    };
  }
  const spans = /"span_?id"/i.test(text) ? spansOf(json) : [];
  const span = spans.find(({ parentId }) => !parentId) ?? spans[0];
  if (!span) return { views, ending: "json", line: lineOf(json) };
  const tag = spans.length > 1 ? `${count(spans.length)} spans` : "span";
  const line = `${span.name}, ${duration(span.length)}${spans.some(({ isError }) => isError) ? ", error" : ""}`;
  return { views: ["Trace", ...views], ending: "json", tag, line };
});

function lineOfPart(part: Part): string {
  if (part.kind === "call") return `call ${part.name} ${lineOf(part.arguments)}`;
  if (part.kind === "result") return `${part.isError ? "failed" : "result"} ${lineOf(part.value)}`;
  if (part.kind === "data") return `${part.label} ${lineOf(part.value)}`;
  if (part.kind === "file") return part.name ?? "file";
  return part.text;
}

/** Tells if more entries hold spans than messages, of which there may be some elsewhere. */
export function isTrace(entries: readonly Entry[], otherMessages = 0): boolean {
  const having = (view: View): number => entries.filter((entry) => readingOf(entry).views[0] === view).length;
  return having("Trace") > having("Conversation") + otherMessages;
}
