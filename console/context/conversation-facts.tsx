/**
 * What stands above a conversation: its totals, its traces, and what is missing from it.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { tokensText } from "../conversation/turn.tsx";
import type { Caveat } from "../../src/conversations/caveat.ts";
import { isFailure, totalsOf, turnsOf } from "../../src/conversations/turns.ts";
import { shortened } from "../../src/core/json-view.ts";
import { count, counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Text } from "../shell/parts.tsx";
import { contextLink, tracesLink } from "../shell/router.ts";
import { findTraces } from "./find-traces.ts";
import { traceOf } from "./rows.ts";
import type { Traced, TranscriptState } from "./transcript.ts";
import type { Wanted } from "./use-feed.ts";

export function Totals({
  of: { conversation, traced },
  wanted,
}: {
  readonly of: TranscriptState;
  readonly wanted: Wanted;
}): JSX.Element {
  const { calls, failures, input, output } = useMemo(() => totalsOf(conversation.messages), [conversation]);
  // As on the page and in evidence, a result counts with its call.
  const messages = useMemo(() => turnsOf(conversation.messages).length, [conversation]);
  const failed = useMemo(
    () => conversation.messages.filter((message) => message.parts.some(isFailure)),
    [conversation],
  );
  const facts = [
    conversation.users.length > 0 && `User ${shortened(conversation.users.join(", "))}`,
    counted(messages, "message"),
    calls > 0 && counted(calls, "tool call"),
    input + output > 0 && tokensText(input, output),
  ];
  const { contextId, at = 0n, trace } = wanted;
  const passed = failed.findLastIndex((message) => traceOf(message) === trace && message.sequence <= at);
  const next = failed[(passed + 1) % failed.length];
  return (
    <span>
      <Text of={facts.filter(Boolean).join(" · ")} />{" "}
      {next !== undefined && (
        <a
          class="badge bad"
          href={contextLink(contextId, next.sequence, {
            trace: traceOf(next),
            view: traced && "conversation",
          })}
          title="Go to the next failure"
        >
          {count(failures)} failed
        </a>
      )}
    </span>
  );
}

/** Shows nothing if the search fails, as it does for a token that may not read traces. */
export function TracesLink({ contextId }: { readonly contextId: string }): JSX.Element | undefined {
  const { value } = useLoaded((signal) => findTraces(contextId, signal), [contextId]);
  return value && <a href={tracesLink(value)}>Traces</a>;
}

export function Omissions({
  of: { conversation, after, erasing, traced },
}: {
  readonly of: TranscriptState;
}): JSX.Element | null {
  const { unreadable, lacksBeginning, caveats } = conversation;
  if (traced) return <TraceOmissions of={traced} conversation={conversation} />;
  const sentences = [
    after > 0n
      ? `This conversation is too large for the page: messages and totals are those from entry ${count(after + 1n)} on.`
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
