/**
 * Reads the msgpack of LangGraph for Python as JSON values. An object becomes its fields, and bytes become null.
 *
 * @module
 */

import { unpackValue } from "../../../core/msgpack-value.ts";
import { documentLimits } from "../../../core/document-limits.ts";

const [numpyArrayCode, deltaSnapshotCode] = [6, 7];

/** Returns undefined for bytes that are no msgpack, or are past a limit. */
export function unpacked(bytes: Uint8Array): unknown {
  return unpackValue(bytes, {
    depthMax: documentLimits.parsedDepthMax,
    valuesMax: documentLimits.parsedValuesMax,
    opaque: null,
    isNested: (code) => code !== numpyArrayCode && code <= deltaSnapshotCode,
    extensionOf: objectOf,
  });
}

/** The content of an object's extension is its module, its class and its fields. */
function objectOf(code: number, content: unknown): unknown {
  if (code === deltaSnapshotCode || !Array.isArray(content)) return content;
  const [module, , fields = null] = content as unknown[];
  const isMessage = typeof module === "string" && module.startsWith("langchain_core.messages");
  // A message gets the form that it has in JSON.
  return isMessage ? { lc: 1, kwargs: fields } : fields;
}
