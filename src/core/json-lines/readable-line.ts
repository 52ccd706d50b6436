import { type Entry, withoutSalt } from "../entry.ts";
import { readableMark } from "../erasure.ts";
import { hex } from "../hex.ts";
import { readPayload, typeOf } from "../readable-payload.ts";
import { withoutControls } from "../utf8.ts";
import { splitCauses } from "./line-causes.ts";

/**
 * Returns an entry as people read it, as one line of JSON that does nothing else on a terminal: its payload is `json`, `text` or,
 * in base64, `payload`. These are the lines that `append --json-lines` takes.
 */
export function readableLine(
  entry: Entry,
  contentHash: Uint8Array,
  contextId?: string,
  hasPayload = true,
  hasExactTime = false,
): string {
  const { id, key } = entry;
  const { causes, metadata } = splitCauses(withoutSalt(entry.metadata));
  const payload = hasPayload ? `,${payloadField(entry)}` : "";
  const pairs = metadata.length === 0 ? "" : `,"metadata":${JSON.stringify(Object.fromEntries(metadata))}`;
  const links = causes.length === 0 ? "" : `,"causes":${JSON.stringify(causes)}`;
  const context = contextId === undefined ? "" : `"contextId":${JSON.stringify(contextId)},`;
  const begin = `{${context}"sequence":${entry.sequence},"time":"${timeText(entry.appendedAtNs)}","key":${JSON.stringify(key)}`;
  const exactTime = hasExactTime ? `,"appendedAtNs":"${entry.appendedAtNs}"` : "";
  const end = `${exactTime},"id":${JSON.stringify(id)},"hash":"${hex(contentHash)}","lamport":${JSON.stringify(readableLamport(entry.lamport))}}`;
  return withoutControls(`${begin}${payload}${pairs}${links}${end}`);
}

function payloadField({ payload, metadata, erased }: Entry): string {
  if (erased !== undefined) return `"erased":${JSON.stringify(readableMark(erased))}`;
  const readable = readPayload(payload, typeOf(metadata));
  switch (readable.kind) {
    case "json":
      return `"json":${readable.text}`;
    case "text":
      return `"text":${JSON.stringify(readable.text)}`;
    case "bytes":
      return `"payload":"${payload.toBase64()}"`;
  }
}

/** Many readers of JSON round numbers above 2^53-1, so those are strings. */
export function readableLamport(lamport: bigint): number | string {
  return Number.isSafeInteger(Number(lamport)) ? Number(lamport) : String(lamport);
}

/** Returns a time as people read it, in milliseconds. */
export function timeText(ns: bigint): string {
  return new Date(Number(ns / 1_000_000n)).toISOString();
}
