/**
 * A `ref` is how tools name an entry to a model, and how the model names it in return: `context@sequence`.
 *
 * @module
 */

import { type NamedCause, parseReference, referenceText } from "../../core/causes.ts";
import { quote } from "../../core/errors.ts";
import { sentBytes } from "./answer-size.ts";
import { wrongArgument } from "./tool.ts";

/** An entry with a longer `ref` in it, and in each neighbour, might not fit in an answer. */
const refBytesMax = 300;

export function refOf(contextId: string, sequence: bigint): string {
  return referenceText({ contextId, sequence: Number(sequence) });
}

/** Returns the field `ref`, unless it is very long. */
export function refField(context: string, sequence: bigint): { ref?: string } {
  const ref = refOf(context, sequence);
  return sentBytes(ref) > refBytesMax ? {} : { ref };
}

/** Returns as many refs as take `room` bytes. */
export function firstRefs(refs: readonly string[], room: number): string[] {
  const fitting: string[] = [];
  for (const ref of refs) {
    room -= sentBytes(ref);
    if (room < 0) break;
    fitting.push(ref);
  }
  return fitting;
}

/** Returns as many causes as take `room` bytes, and the number of the others. */
export function causesFields(refs: readonly string[], room: number): object {
  const causes = firstRefs(refs, room);
  return {
    ...(causes.length > 0 && { causes }),
    ...(causes.length < refs.length && { more_causes: refs.length - causes.length }),
  };
}

/** Returns the entry that `text` names. Throws PARAMETER_INVALID unless `text` is a ref. */
export function checkRef(argument: string, text: string): NamedCause {
  const entry = parseReference(text);
  if (entry !== undefined) return entry;
  const remedy = "give the ref of an entry, which is CONTEXT@SEQUENCE, such as memory@12";
  throw wrongArgument(argument, `has ${quote(text)}`, remedy);
}
