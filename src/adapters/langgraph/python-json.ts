/**
 * Loads JSON that Python has written: integers that a double would round, and dicts with a mark of their class.
 *
 * @module
 */

import type { SerializerProtocol } from "@langchain/langgraph-checkpoint";
import { parseUnrounded } from "../../client/long-numbers.ts";
import { isObject } from "../json.ts";

const kindPrefix = "__python__:";
const pythonsOwn = /(?:^|[:,[])-?\d{16,}(?:$|[,\]}])|"__python__:/;

/** May also be true of a text that only quotes such JSON. */
export function needsPythonLoader(text: string): boolean {
  return pythonsOwn.test(text);
}

/** LangGraph's serializer parses a message twice, so each long number passes through it as a text. */
export async function loadPythonJson(serde: SerializerProtocol, text: string): Promise<unknown> {
  const mark = crypto.randomUUID();
  const numbers = new Map<unknown, unknown>();
  const marked = JSON.stringify(parseUnrounded(text), function (this: Record<string, unknown>, name, value) {
    if (name.startsWith(kindPrefix) && JSON.stringify(value) === '{"lc":2,"type":"undefined"}')
      return undefined;
    const parsed = this[name];
    // Only a long number has a method in parsed JSON.
    if (!isObject(parsed) || typeof parsed["toJSON"] !== "function") return value as unknown;
    const standIn = `${mark}:${numbers.size}`;
    // LangChain copies every object in a message without its methods, unless it has this mark.
    numbers.set(standIn, Object.defineProperty(parsed, "lc_serializable", { value: true }));
    return standIn;
  });
  const loaded: unknown = await serde.loadsTyped("json", marked);
  return numbers.size === 0 ? loaded : withNumbers(loaded, numbers);
}

/** Changes arrays and objects in place. */
function withNumbers(value: unknown, numbers: ReadonlyMap<unknown, unknown>): unknown {
  if (typeof value !== "object" || value === null || ArrayBuffer.isView(value))
    return numbers.get(value) ?? value;
  if (value instanceof Set) return new Set(withNumbers([...value], numbers) as unknown[]);
  if (value instanceof Map) return new Map(withNumbers([...value], numbers) as [unknown, unknown][]);
  for (const [name, member] of Object.entries(value)) Reflect.set(value, name, withNumbers(member, numbers));
  return value;
}
