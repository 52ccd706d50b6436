/**
 * The page of a conversation: its head, and its messages.
 *
 * @module
 */

import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { shortened } from "../../src/core/json-view.ts";
import type { Reading } from "../context/scrolling.ts";
import { Finder, MessageFinder, type ToolProps } from "../context/tools.tsx";
import type { TranscriptState } from "../context/transcript.ts";
import { alarm } from "../proof/trusted-key.tsx";
import { Badge, Heading, type Parent, Problem, Text } from "../shell/parts.tsx";
import { ConversationView } from "./conversation-view.tsx";
import { Facts, NextFailure } from "./facts.tsx";
import { HeadLabels } from "./labels.tsx";
import { MemberLinks } from "./member-links.tsx";
import { Menus } from "./menus.tsx";
import { Neighbours } from "./neighbours.tsx";
import { Omissions } from "./omissions.tsx";
import { RowMemory } from "./row-memory.ts";
import { useActivity } from "./use-activity.ts";
import { useCopy } from "../shell/use-copy.tsx";
import { useFeedback } from "./use-feedback.ts";
import { useSummary } from "./use-summary.ts";

/** Children are notices about the context. */
interface Props extends Parent {
  readonly tools: ToolProps;
  /** Undefined while it is read, as after each jump. */
  readonly transcript: TranscriptState | undefined;
  /** Of the entry that the address names. */
  readonly payload: Uint8Array | undefined;
  readonly isTraced: boolean;
  readonly reading: Reading;
  readonly isReading: boolean;
  readonly problem: string;
}

export function ChatPage({
  tools,
  transcript,
  payload,
  isTraced,
  reading,
  isReading,
  problem,
  children,
}: Props): JSX.Element {
  const { wanted, open } = tools;
  const { contextId } = wanted;
  // The head of the page stays while a jump is read.
  const newest = useRef(transcript);
  const known = (newest.current = transcript ?? newest.current);
  const id = known?.id ?? contextId;
  const { value: summary, problem: summaryProblem } = useSummary(id, known);
  // A title is no entry of the conversation, so the summary has it only after the next message.
  const [newTitle, setNewTitle] = useState<string>();
  useEffect(() => setNewTitle(undefined), [id, summary?.title, known?.erased]);
  const title = newTitle ?? summary?.title ?? "";
  const feedbacks = useFeedback(id, transcript);
  const memory = useMemo(() => new RowMemory(contextId), [known?.resets]);
  const activity = useActivity(transcript?.messages);
  const waitsFor = summary?.waitsFor ?? "";
  const [copy, copied] = useCopy();
  const [isFinding, setFinding] = useState(false);
  const isFiltered = wanted.key + wanted.search !== "";
  const endFinding = (): void => {
    setFinding(false);
    if (isFiltered) open({ key: "", search: "" });
  };
  return (
    <>
      <div class="chat-bar">
        <Heading title={title || summary?.firstQuestion || firstQuestionOf(transcript) || "Conversation"}>
          <span class="chat-state">
            <span role="status">
              {activity.isRunning && waitsFor === "" && <Badge tone="good">running</Badge>}
            </span>
            {transcript && <NextFailure of={transcript} wanted={wanted} />}
          </span>
          <Neighbours id={id} />
          <Menus
            id={id}
            tools={tools}
            isTraced={isTraced}
            traceId={known?.members.find(({ role }) => role === "trace")?.contextId}
            copy={copy}
            title={title}
            onFind={() => setFinding(true)}
            onRenamed={setNewTitle}
          />
        </Heading>
        {(isFinding || isFiltered) && (
          <FindBar tools={tools} isTraced={isTraced} takesFocus={isFinding} onClose={endFinding} />
        )}
        {copied}
        <Problem text={alarm.value} />
      </div>
      <Facts summary={summary} users={transcript?.users ?? []} />
      {known && <HeadLabels of={known.messages} />}
      <div class="chat-links remark">
        <span>
          <Text of={id} />{" "}
          <button
            type="button"
            class="quiet"
            aria-label="Copy the id"
            onClick={() => copy("the id", () => id)}
          >
            Copy
          </button>
        </span>
        {known && !known.hasTraces && <MemberLinks contextId={contextId} of={known} />}
      </div>
      <Problem text={problem || summaryProblem} />
      {problem && (
        <p>
          <button type="button" onClick={() => open({})}>
            Try again
          </button>
        </p>
      )}
      {children}
      {waitsFor && (
        <p class="notice warn">
          <Text of={`Waits for ${waitsFor}`} />
        </p>
      )}
      {transcript && <Omissions of={transcript} />}
      {transcript && (
        <ConversationView
          // It keeps entries and their proofs by sequence, which a restore gives to other entries.
          key={transcript.resets}
          wanted={wanted}
          state={transcript}
          reading={reading}
          isReading={isReading}
          activity={activity}
          payload={payload}
          waitsFor={waitsFor}
          feedbacks={feedbacks}
          memory={memory}
        />
      )}
    </>
  );
}

/** The title of a conversation without a summary. */
function firstQuestionOf(transcript: TranscriptState | undefined): string {
  const part = transcript?.messages.find(({ role }) => role === "user")?.parts[0];
  return part?.kind === "text" ? shortened(part.text).trim() : "";
}

interface FindProps extends Pick<Props, "tools" | "isTraced"> {
  readonly takesFocus: boolean;
  readonly onClose: () => void;
}

function FindBar({ tools, isTraced, takesFocus, onClose }: FindProps): JSX.Element {
  const bar = useRef<HTMLDivElement>(null);
  useEffect(() => {
    if (takesFocus) bar.current?.querySelector("input")?.focus();
  }, [takesFocus]);
  return (
    <div ref={bar} class="row" onKeyDown={({ key }) => key === "Escape" && onClose()}>
      <div class="grow">{isTraced ? <MessageFinder {...tools} /> : <Finder {...tools} isChat />}</div>
      <button type="button" onClick={onClose}>
        Close
      </button>
    </div>
  );
}
