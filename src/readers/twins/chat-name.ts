/**
 * The name that the stored and the traced half of a chat share. Adapters and the receiver of traces escape and cut an id
 * differently.
 *
 * @module
 */

import { encodeName, idOf } from "../../adapters/names.ts";
import { conversationSegmentOf } from "../formats/otel/pointers.ts";

/** An adapter cuts a longer name. */
const nameLengthMax = 256;
/** The characters of an encoded id that remain in either kind of cut name. */
const keptLength = 42;
const hashAtEnd = /%?~[\da-f]{64}$/;
const escapes =
  /%[0-7][\dA-F]|%[CD][\dA-F]%[\dA-F]{2}|%E[\dA-F](?:%[\dA-F]{2}){2}|%F[0-4](?:%[\dA-F]{2}){3}/g;

/**
 * Is equal for the main contexts of both halves of a chat, and for the last part of either id. Long ids that begin alike have one
 * name, because their hashes cannot be compared.
 */
export function chatNameOf(id: string): string {
  const segment = conversationSegmentOf(id);
  if (/^[\w-]{0,256}$/.test(segment)) return segment;
  const start = segment.replace(hashAtEnd, "");
  const name = encodeName(idOf(start) ?? start.replaceAll(escapes, unescaped));
  return start === segment && name.length <= nameLengthMax ? name : `${name.slice(0, keptLength)}~`;
}

function unescaped(character: string): string {
  try {
    return decodeURIComponent(character);
  } catch {
    return character;
  }
}
