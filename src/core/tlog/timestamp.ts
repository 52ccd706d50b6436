/**
 * Requests to a timestamp authority, and what its responses say. [RFC 3161](https://www.rfc-editor.org/rfc/rfc3161)
 *
 * @module
 */

import { assert } from "../assert.ts";
import { unhex } from "../hex.ts";
import { limits } from "../limits.ts";
import { sameBytes } from "../same-bytes.ts";
import { withoutControls } from "../utf8.ts";
import { DerReader, integerContent, malformed, shortElement, smallInteger, tags } from "./der.ts";

export interface Timestamp {
  /** What was stamped existed before this: the authority's time plus the accuracy that it states, rounded up. */
  readonly timeMs: number;
  /** The authority's time alone, rounded down. */
  readonly generatedMs: number;
  /** SHA-256 of what was stamped. */
  readonly digest: Uint8Array;
  /** The content of its INTEGER. */
  readonly nonce: Uint8Array | undefined;
  /** The TSTInfo: what is signed. */
  readonly signed: Uint8Array;
  /** Not read yet: certificates, one after the other. */
  readonly certificates: Uint8Array;
  /** Not read yet: the content of the one SignerInfo. */
  readonly signer: Uint8Array;
}

export const sha256Oid = "608648016503040201";
export const tstInfoOid = "2a864886f70d0109100104";
const signedDataOid = "2a864886f70d010702";
const digestBytes = 32;
const nonceBytes = 8;
const statusCharactersMax = 200;

/** Returns a TimeStampReq for a SHA-256 digest that asks for the authority's certificate. `nonce` is 8 random bytes. */
export function timestampRequest(digest: Uint8Array, nonce: Uint8Array): Uint8Array {
  assert(digest.length === digestBytes && nonce.length === nonceBytes, "a request has a digest and a nonce");
  const oid = shortElement(tags.oid, unhex(sha256Oid) ?? []);
  const algorithm = shortElement(tags.sequence, oid, shortElement(tags.null));
  return shortElement(
    tags.sequence,
    shortElement(tags.integer, [1]),
    shortElement(tags.sequence, algorithm, shortElement(tags.octets, digest)),
    shortElement(tags.integer, integerContent(nonce)),
    shortElement(tags.boolean, [0xff]),
  );
}

export function answersRequest(stamp: Timestamp, digest: Uint8Array, nonce: Uint8Array): boolean {
  return (
    sameBytes(stamp.digest, digest) &&
    stamp.nonce !== undefined &&
    sameBytes(stamp.nonce, integerContent(nonce))
  );
}

/** Returns what a TimeStampResp says. Says nothing about who signed. Throws TIMESTAMP_MALFORMED. */
export function readTimestamp(response: Uint8Array): Timestamp {
  if (response.length > limits.timestampBytesMax)
    throw malformed(`has more than ${limits.timestampBytesMax} bytes`);
  const outer = new DerReader(response).enterLast();
  requireGranted(outer.enter());
  const token = outer.enterLast();
  if (token.oid() !== signedDataOid) throw malformed("is not signed data");
  const data = token.enterLast(tags.around).enterLast();
  data.take(tags.integer); // version
  data.take(tags.set); // digestAlgorithms
  const content = data.enter();
  if (content.oid() !== tstInfoOid) throw malformed("signs something other than a time");
  const wrapped = content.enterLast(tags.around);
  const signed = wrapped.take(tags.octets).content;
  wrapped.end();
  const certificates = data.optional(tags.around)?.content ?? new Uint8Array();
  data.optional(tags.around + 1); // crls
  const signers = data.enterLast(tags.set);
  const signer = signers.take(tags.sequence).content;
  signers.end();
  return { ...readInfo(new DerReader(signed).enterLast()), signed, certificates, signer };
}

function requireGranted(info: DerReader): void {
  const status = smallInteger(info.take(tags.integer));
  // 1 is "granted with modifications".
  if (status <= 1) return;
  const texts = new DerReader(info.optional(tags.sequence)?.content ?? new Uint8Array());
  let said = "";
  while (!texts.done) said += `: ${textOf(texts.take(tags.utf8).content).replaceAll("\n", " ")}`;
  throw malformed(`was not granted (status ${status})${withoutControls(said.slice(0, statusCharactersMax))}`);
}

function readInfo(info: DerReader): Pick<Timestamp, "timeMs" | "generatedMs" | "digest" | "nonce"> {
  if (smallInteger(info.take(tags.integer)) !== 1) throw malformed("is not of version 1");
  info.take(tags.oid); // policy
  const imprint = info.enter();
  const algorithm = imprint.enter();
  const digest = imprint.take(tags.octets).content;
  imprint.end();
  if (algorithm.oid() !== sha256Oid || digest.length !== digestBytes)
    throw malformed("is of a digest that is not SHA-256");
  algorithm.optional(tags.null);
  algorithm.end();
  info.take(tags.integer); // serialNumber
  const time = readTime(info.take(tags.time).content);
  const accuracy = new DerReader(info.optional(tags.sequence)?.content ?? new Uint8Array());
  const seconds = smallInteger(accuracy.optional(tags.integer));
  const millis = smallInteger(accuracy.optional(tags.plain));
  const micros = smallInteger(accuracy.optional(tags.plain + 1));
  accuracy.end();
  info.optional(tags.boolean); // ordering
  const nonce = info.optional(tags.integer)?.content;
  info.optional(tags.around); // tsa
  info.optional(tags.around + 1); // extensions
  info.end();
  const timeMs = time.ms + seconds * 1000 + millis + Math.ceil((time.micros + micros) / 1000);
  return { timeMs, generatedMs: time.ms, digest, nonce };
}

/** Returns a GeneralizedTime as whole milliseconds, and the rest in microseconds, rounded up. */
function readTime(content: Uint8Array): { readonly ms: number; readonly micros: number } {
  const [, year, month, day, hour, minute, second, fraction = ""] =
    /^(\d{4})(\d\d)(\d\d)(\d\d)(\d\d)(\d\d)(?:\.(\d+))?Z$/.exec(textOf(content)) ?? [];
  const digits = fraction.padEnd(6, "0");
  const iso = `${year}-${month}-${day}T${hour}:${minute}:${second}.${digits.slice(0, 3)}Z`;
  const date = new Date(iso);
  // Date makes 2 March of 30 February.
  if (date.toJSON() !== iso) throw malformed("has a time that is not valid");
  return { ms: date.getTime(), micros: Number(digits.slice(3, 6)) + (/[1-9]/.test(digits.slice(6)) ? 1 : 0) };
}

/** Has U+FFFD for what is not UTF-8. */
function textOf(bytes: Uint8Array): string {
  return new TextDecoder().decode(bytes);
}
