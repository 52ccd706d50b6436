import { withoutPrintedInstructions } from "../../../../readers/formats/instructions.ts";
import type { EntryText } from "../../documents/passages.ts";
import type { Occurrences } from "./occurrences.ts";
import type { RecentTexts } from "./recent-texts.ts";

/** Adds the words of an entry, and returns the number of their parts. */
export function addEntryWords(
  occurrences: Occurrences,
  texts: RecentTexts,
  { passages, instructions }: Pick<EntryText, "passages" | "instructions">,
): number {
  const instructionTexts = instructions.length === 0 ? undefined : new Set(instructions);
  let parts = 0;
  for (const { label, text } of passages) {
    parts += texts.addWords(occurrences, label);
    if (instructionTexts?.has(text) === true) continue;
    const said = withoutPrintedInstructions(text);
    const saidParts = texts.addWords(occurrences, said);
    parts += said === text ? saidParts : addInstruction(occurrences, texts, text);
  }
  for (const text of instructionTexts ?? []) parts += addInstruction(occurrences, texts, text);
  return parts;
}

function addInstruction(occurrences: Occurrences, texts: RecentTexts, text: string): number {
  const start = occurrences.count;
  const parts = texts.addWords(occurrences, text);
  occurrences.markInstructionsFrom(start);
  return parts;
}
