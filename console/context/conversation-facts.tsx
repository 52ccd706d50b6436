/**
 * What stands above a conversation: its totals, its traces, and what is missing from it.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { tokensText } from "../conversation/turn.tsx";
import { totalsOf } from "../../src/conversations/turns.ts";
import { count, counted } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { contextLink, tracesLink } from "../shell/router.ts";
import { findTraces } from "./find-traces.ts";
import type { TranscriptState } from "./transcript.ts";
import type { Wanted } from "./use-feed.ts";

export function Totals({
  of: { conversation },
  wanted,
}: {
  readonly of: TranscriptState;
  readonly wanted: Wanted;
}): JSX.Element {
  const { messages, calls, failures, input, output } = useMemo(
    () => totalsOf(conversation.messages),
    [conversation],
  );
  const facts = [
    counted(messages, "message"),
    calls > 0 && counted(calls, "tool call"),
    input + output > 0 && tokensText(input, output),
  ];
  const next = failures.find((sequence) => sequence > (wanted.at ?? 0n)) ?? failures[0];
  return (
    <span>
      {facts.filter(Boolean).join(" · ")}{" "}
      {next !== undefined && (
        <a class="badge bad" href={contextLink(wanted.contextId, next)} title="Go to the next failure">
          {count(failures.length)} failed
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
  of: { conversation, after, erasing },
}: {
  readonly of: TranscriptState;
}): JSX.Element | null {
  const { unreadable, lacksBeginning } = conversation;
  const sentences = [
    after > 0n
      ? `This conversation is too large for the page: messages and totals are those from entry ${count(after + 1n)} on.`
      : lacksBeginning && "The beginning of this conversation is no longer stored.",
    unreadable.length > 0 &&
      `${counted(unreadable.length, "entry", "entries")} could not be read, the first being entry ${unreadable[0]}: encrypted, or in an unknown format.`,
    erasing > 0 && `An erasure of ${counted(erasing, "entry", "entries")} is under way.`,
  ].filter(Boolean);
  return sentences.length === 0 ? null : (
    <p class="notice warn">{sentences.join(" ")} The table shows all that is stored.</p>
  );
}
