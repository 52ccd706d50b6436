/**
 * The form of a title that is set for a conversation.
 *
 * @module
 */

import { limits } from "./limits.ts";

/** Lists show a title in one line. */
export function normalizedTitle(given: string): string {
  return given.toWellFormed().replaceAll(/\s+/g, " ").trim();
}

/** Takes a normalized title. Returns undefined if it may be set. */
export function faultOfTitle(title: string): string | undefined {
  if (title.length > limits.titleLengthMax)
    return `title has ${title.length} characters, more than ${limits.titleLengthMax}`;
  return /\p{Cc}/u.test(title) ? "title has a control character" : undefined;
}
