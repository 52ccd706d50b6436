/**
 * Reads the msgpack of LangGraph for Python as JSON values. An object becomes its fields, and bytes become null.
 *
 * @module
 */

import { asList } from "../../../core/json-values.ts";
import { unpackValue } from "../../../core/msgpack-value.ts";
import { documentLimits } from "../../../core/document-limits.ts";

const [numpyArrayCode, deltaSnapshotCode] = [6, 7];
const uuidGroups = /^(.{8})(.{4})(.{4})(.{4})(.{12})$/;

/** Returns undefined for bytes that are no msgpack, or are past a limit. */
export function unpacked(bytes: Uint8Array): unknown {
  return unpackedWith(bytes, objectOf);
}

/** As `unpacked`, but a UUID has its usual text with hyphens, and any other object is null. */
export function unpackedId(bytes: Uint8Array): unknown {
  return unpackedWith(bytes, (_, content) => {
    const [, name, hex] = asList(content);
    return name === "UUID" && typeof hex === "string" ? hex.replace(uuidGroups, "$1-$2-$3-$4-$5") : null;
  });
}

function unpackedWith(bytes: Uint8Array, extensionOf: typeof objectOf): unknown {
  return unpackValue(bytes, {
    depthMax: documentLimits.parsedDepthMax,
    valuesMax: documentLimits.parsedValuesMax,
    opaque: null,
    isNested: (code) => code !== numpyArrayCode && code <= deltaSnapshotCode,
    extensionOf,
  });
}

/** The content of an object's extension is its module, its class and its fields. */
function objectOf(code: number, content: unknown): unknown {
  if (code === deltaSnapshotCode || !Array.isArray(content)) return content;
  const [module, name, fields = null] = content as unknown[];
  if (module === "builtins" && name === "dict" && arePairsWithNames(fields))
    return Object.fromEntries(fields);
  const isMessage = typeof module === "string" && module.startsWith("langchain_core.messages");
  // A message gets the form that it has in JSON.
  return isMessage ? { lc: 1, kwargs: fields } : fields;
}

/** A `Counter`, `OrderedDict` or `defaultdict` is stored as its pairs. */
function arePairsWithNames(value: unknown): value is [string, unknown][] {
  return Array.isArray(value) && value.every((pair) => Array.isArray(pair) && typeof pair[0] === "string");
}
