/**
 * The notice of what is missing from a conversation.
 *
 * @module
 */

import type { JSX } from "preact";
import type { Caveat } from "../../src/readers/caveat.ts";
import type { Traced, TranscriptState } from "../context/transcript.ts";
import { count, counted } from "../shell/format.ts";

export function Omissions({
  of: { conversation, after, erasing, traced },
}: {
  readonly of: TranscriptState;
}): JSX.Element | null {
  const { unreadable, lacksBeginning, caveats } = conversation;
  if (traced) return <TraceOmissions of={traced} conversation={conversation} />;
  const sentences = [
    after > 0n
      ? `This conversation is too large for the page: the messages are those from entry ${count(after + 1n)} on.`
      : lacksBeginning && "The beginning of this conversation is no longer stored.",
    unreadable.length > 0 &&
      `${counted(unreadable.length, "entry", "entries")} could not be read, the first being entry ${unreadable[0]}: encrypted, or in an unknown format.`,
    erasing > 0 && `An erasure of ${counted(erasing, "entry", "entries")} is under way.`,
    ...caveats.map(caveatSentence),
  ].filter(Boolean);
  return sentences.length === 0 ? null : (
    <p class="notice warn">{sentences.join(" ")} The table shows all that is stored.</p>
  );
}

function caveatSentence({ text }: Caveat): string {
  return `Incomplete: ${text}.`;
}

function TraceOmissions({
  of: { members },
  conversation: { erased, caveats },
}: { readonly of: Traced } & Pick<TranscriptState, "conversation">): JSX.Element | null {
  const withheld = members.filter(({ isWithheld }) => isWithheld).length;
  const unreadable = members.reduce((sum, member) => sum + member.unreadable.length, 0);
  const sentences = [
    withheld > 0 &&
      `Your token may not read ${counted(withheld, "trace")} of this conversation, so messages may be missing.`,
    erased > 0 && `Erased, with the messages in them: ${counted(erased, "entry", "entries")}.`,
    unreadable > 0 && `${counted(unreadable, "entry", "entries")} could not be read.`,
    ...caveats.map(caveatSentence),
  ].filter(Boolean);
  return sentences.length === 0 ? null : <p class="notice warn">{sentences.join(" ")}</p>;
}
