/**
 * Puts the error of a failed step at the beginning of a hit's excerpt.
 *
 * @module
 */

import { frameworkEntryOf } from "../../readers/formats/formats.ts";
import { entryMessageOf } from "../../readers/ledger-port.ts";
import { readConversation } from "../../readers/read-conversation.ts";
import { stepsOf } from "../../readers/steps.ts";
import type { Entry } from "../../core/entry.ts";
import { isJsonObject } from "../../core/json-values.ts";
import { limits } from "../../core/limits.ts";
import { decodedPayload } from "../../core/payload.ts";
import { beginningOf } from "../../indexes/search/documents/gist.ts";
import type { StepFields } from "../../readers/rows/step-field-names.ts";

const payloadBytesMax = 64 * 1024;
const bareMembers: ReadonlySet<string> = new Set(["role", "content", "id", "name"]);

/** Finds the failed steps of an entry, without reading its conversation. */
export async function failuresIn(contextId: string, entry: Entry): Promise<StepFields[]> {
  if (entry.payload.length > payloadBytesMax || isBareMessage(entry)) return [];
  const port = {
    async *entries(id: string) {
      if (id === contextId) yield entryMessageOf(entry);
    },
    async *contexts() {},
  };
  const conversation = await readConversation(port, contextId);
  const steps = conversation === undefined ? [] : stepsOf(conversation);
  // An entry with a question repeats a history, whose failures are not the subject of the hit.
  if (steps.some(({ kind }) => kind === "user")) return [];
  return steps.flatMap(({ kind, tool = kind, error }) =>
    error === undefined ? [] : { "step.tool": tool, "step.error": error },
  );
}

/** True for the text of a user or an assistant, with no member that could tell of a failure. */
function isBareMessage(entry: Entry): boolean {
  const { json } = decodedPayload(entry);
  if (!isJsonObject(json) || (json["role"] !== "user" && json["role"] !== "assistant")) return false;
  if (frameworkEntryOf(entry, json) !== undefined) return false;
  return Object.entries(json).every(
    ([name, value]) => bareMembers.has(name) && typeof value === "string" && /^[^\s[{]/.test(value),
  );
}

/** The entry's own excerpt follows in the second half, if it is to show the words that were searched for. */
export function withErrorFirst(excerpt: string, steps: readonly StepFields[], showsWords: boolean): string {
  const lengthMax = limits.searchExcerptLengthMax;
  const failures = steps.flatMap(({ "step.tool": tool, "step.kind": kind, "step.error": error }) =>
    error === undefined ? [] : `${tool ?? kind} failed: ${error.replace(/^The run failed: /, "")}`,
  );
  if (failures.length === 0) return excerpt;
  const text = failures.join(" · ").replaceAll(/[\s\p{Cc}]+/gu, " ");
  const repeats = !showsWords || beginningOf(text, lengthMax).includes(excerpt);
  return beginningOf(repeats ? text : `${beginningOf(text, lengthMax / 2)} · ${excerpt}`, lengthMax);
}
