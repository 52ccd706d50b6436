/**
 * Puts the error of a failed step at the beginning of a hit's excerpt.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { readConversation } from "../../conversations/read-conversation.ts";
import { stepsOf } from "../../conversations/steps.ts";
import type { Entry } from "../../core/entry.ts";
import { limits } from "../../core/limits.ts";
import { EntrySchema } from "../../gen/converge/context/v1/context_pb.ts";
import { beginningOf } from "../documents/gist.ts";
import type { StepFields } from "../documents/step-fields.ts";

const payloadBytesMax = 64 * 1024;

/** Finds the failed tools of an entry that has only tools' results, without reading its conversation. */
export async function toolFailuresIn(contextId: string, entry: Entry): Promise<StepFields[]> {
  const { key, payload, metadata } = entry;
  if (payload.length > payloadBytesMax) return [];
  const alone = create(EntrySchema, { key, payload, sequence: 1n, metadata: Object.fromEntries(metadata) });
  const port = {
    async *entries(id: string) {
      if (id === contextId) yield alone;
    },
    async *contexts() {},
  };
  const conversation = await readConversation(port, contextId);
  const steps = conversation === undefined ? [] : stepsOf(conversation);
  if (steps.some(({ kind }) => kind !== "tool")) return [];
  return steps.flatMap(({ tool = "tool", error }) =>
    error === undefined ? [] : { "step.tool": tool, "step.error": error },
  );
}

/** The entry's own excerpt follows in the second half, if it is to show the words that were searched for. */
export function withErrorFirst(excerpt: string, steps: readonly StepFields[], showsWords: boolean): string {
  const lengthMax = limits.searchExcerptLengthMax;
  const failures = steps.flatMap(({ "step.tool": tool, "step.kind": kind, "step.error": error }) =>
    error === undefined ? [] : `${tool ?? kind} failed: ${error}`,
  );
  if (failures.length === 0) return excerpt;
  const text = failures.join(" · ").replaceAll(/[\s\p{Cc}]+/gu, " ");
  const repeats = !showsWords || beginningOf(text, lengthMax).includes(excerpt);
  return beginningOf(repeats ? text : `${beginningOf(text, lengthMax / 2)} · ${excerpt}`, lengthMax);
}
