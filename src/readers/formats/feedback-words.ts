/**
 * The entries of feedback and titles. The numbers and ids that place one are no words.
 *
 * @module
 */

import type { Entry } from "../../core/entry.ts";
import { isJsonObject } from "../../core/json-values.ts";
import { feedbackKey } from "../feedback/contexts.ts";
import type { FrameworkEntry } from "./words.ts";

export function feedbackEntry({ key }: Entry, json: unknown): FrameworkEntry | undefined {
  if (key !== feedbackKey || !isJsonObject(json)) return undefined;
  const contents = ["note", "title", "name", "label", "score", "thumb"].flatMap((label) =>
    label in json ? { value: json[label], label, messageId: "", isUnique: true } : [],
  );
  return { contents, header: [] };
}
