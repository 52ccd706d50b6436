import { textIfUtf8 } from "../../core/utf8.ts";
import { sentBytes } from "./answer-size.ts";

/** A part of a payload, from the byte `start` to before `end`. */
export interface Excerpt {
  readonly start: number;
  readonly end: number;
  readonly content: { readonly text: string } | { readonly base64: string };
}

/** Returns as much from `offset` on as takes `room` bytes to send. Text begins and ends with a whole character. */
export function excerptOf(payload: Uint8Array, offset: number, room: number): Excerpt {
  for (let length = room; ; length = Math.floor(length * 0.8)) {
    const excerpt = cut(payload, offset, Math.min(payload.length, offset + length));
    if (sentBytes(excerpt.content) <= room) return excerpt;
  }
}

function cut(payload: Uint8Array, from: number, to: number): Excerpt {
  const [start, end] = [characterStart(payload, from), characterStart(payload, to)];
  const bytes = payload.subarray(start, end);
  const text = textIfUtf8(bytes);
  return { start, end, content: text === undefined ? { base64: bytes.toBase64() } : { text } };
}

function characterStart(payload: Uint8Array, at: number): number {
  for (let start = at; start >= Math.max(0, at - 3); start -= 1)
    if (((payload[start] ?? 0) & 0xc0) !== 0x80) return start;
  return at;
}
