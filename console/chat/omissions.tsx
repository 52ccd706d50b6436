/**
 * The notice of what is missing from a conversation.
 *
 * @module
 */

import type { JSX } from "preact";
import type { Caveat } from "../../src/readers/caveat.ts";
import type { TranscriptState } from "../context/transcript.ts";
import { count, counted } from "../shell/format.ts";

interface Props {
  readonly of: TranscriptState;
}

export function Omissions({ of }: Props): JSX.Element | null {
  const { after, others, unreadable, firstUnreadable, lacksBeginning, caveats } = of;
  const { erasing } = others;
  if (of.hasTraces) return <TraceOmissions of={of} />;
  const sentences = [
    after > 0n
      ? `This conversation is too large for the page: the messages are those from entry ${count(after + 1n)} on.`
      : lacksBeginning && "The beginning of this conversation is no longer stored.",
    unreadable > 0 &&
      `${counted(unreadable, "entry", "entries")} could not be read, the first being entry ${firstUnreadable}: encrypted, or in an unknown format.`,
    others.isCut && "Some older entries that hold no message are left out.",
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

function TraceOmissions({ of: { members, erased, unreadable, caveats } }: Props): JSX.Element | null {
  const withheld = members.filter(({ isWithheld }) => isWithheld).length;
  const sentences = [
    withheld > 0 &&
      `Your token may not read ${counted(withheld, "trace")} of this conversation, so messages may be missing.`,
    erased > 0 && `Erased, with the messages in them: ${counted(erased, "entry", "entries")}.`,
    unreadable > 0 && `${counted(unreadable, "entry", "entries")} could not be read.`,
    ...caveats.map(caveatSentence),
  ].filter(Boolean);
  return sentences.length === 0 ? null : <p class="notice warn">{sentences.join(" ")}</p>;
}
