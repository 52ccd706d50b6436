/**
 * The attributes of sampled records that no known dialect explains.
 *
 * @module
 */

import { isJsonObject, type JsonObject, scalarText } from "../../core/json-values.ts";
import { decoded } from "../../readers/formats/otel/attributes.ts";
import { isDialectName } from "../../readers/formats/otel/dialects.ts";
import { wordsOf } from "../../readers/formats/vocabulary.ts";
import type { SampledRecord } from "./trace-sample.ts";

export interface Attribute {
  /** May go on with a path into JSON. */
  readonly name: string;
  /** Its words in lower case, each after a space. */
  readonly words: string;
  readonly isPath: boolean;
  readonly values: Map<SampledRecord, unknown>;
}

/** The semantic conventions of other subjects, and the bookkeeping of tracers. */
const conventional = new RegExp(
  [
    String.raw`^(?:browser|cloud|code|container|db|deployment|device|error|exception|faas|host|http|k8s|messaging|net|network|next)\.`,
    String.raw`^(?:os|otel|peer|process|rpc|server|service|telemetry|url|user_agent|logfire|openinference|openai)\.`,
    String.raw`^(?:thread\.(?:id|name)|client\.(?:address|port))$|^gen_ai\.(?:request|response|tool|usage\.details)\.|\.mime_type$|\.\d+(?:\.|$)`,
  ].join("|"),
);
/** These need no quotation marks in any shell. */
const plainName = /^[\p{L}\p{N}_][\p{L}\p{N}_.:/@-]{0,199}$/u;
const attributesMax = 512;
const pathDepthMax = 2;
const objectLengthMax = 4096;

/** Returns them in the order of their first use. */
export function ownAttributesOf(records: readonly SampledRecord[]): Attribute[] {
  const found = new Map<string, Attribute>();
  for (const sampled of records)
    for (const [name, value, isPath] of valuesIn(sampled.record.attributes, "", 0)) {
      if (!found.has(name) && found.size < attributesMax)
        found.set(name, { name, words: wordsOf(name), isPath, values: new Map() });
      found.get(name)?.values.set(sampled, value);
    }
  return [...found.values()];
}

export function textsOf({ values }: Attribute): string[] {
  return Array.from(values.values(), (value) => scalarText(value) ?? JSON.stringify(value));
}

function* valuesIn(
  members: JsonObject,
  path: string,
  depth: number,
): Generator<[name: string, value: unknown, isPath: boolean], void> {
  for (const [member, value] of Object.entries(members)) {
    const name = path + member;
    if (!plainName.test(name) || conventional.test(name) || (depth > 0 && member.includes("."))) continue;
    if (value === null || value === "") continue;
    if (!isDialectName(name)) yield [name, value, depth > 0];
    const inner = typeof value === "string" && value.length > objectLengthMax ? undefined : decoded(value);
    if (depth < pathDepthMax && isJsonObject(inner)) yield* valuesIn(inner, `${name}.`, depth + 1);
  }
}
