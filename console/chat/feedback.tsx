/**
 * Shows thumbs, scores and notes, and takes new ones.
 *
 * @module
 */

import type { ComponentChildren, JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import type { Feedback } from "../../src/client/feedback.ts";
import { randomKey } from "../../src/client/random-id.ts";
import { userVoteName } from "../../src/core/user-vote.ts";
import { Paged, PlainText } from "../payload/bounded.tsx";
import { useAction } from "../shell/loading.ts";
import { Badge, Problem, submitted, Text, Time } from "../shell/parts.tsx";
import { showsExact } from "../shell/preferences.ts";
import { conversationLink } from "../shell/router.ts";
import { caller } from "../shell/server.ts";
import type { AddFeedback } from "./use-feedback.ts";

export interface MessageFeedback {
  readonly given: readonly Feedback[];
  /** Undefined if the token may not. */
  readonly add: AddFeedback | undefined;
  /** The note that is being typed. */
  readonly draft: string | undefined;
  /** An empty text drops it. */
  readonly keepDraft: (text: string) => void;
}

const feedbackStep = 20;

/** Returns the buttons for a message's head, and the list and form that stand below its text. */
export function useFeedbackParts(
  feedback: MessageFeedback | undefined,
): Record<"buttons" | "below", ComponentChildren> {
  const { given = [], add, draft, keepDraft = () => {} } = feedback ?? {};
  const [isWriting, setWriting] = useState(draft !== undefined);
  const noteButton = useRef<HTMLButtonElement>(null);
  const { run, problem } = useAction();
  const ownThumb = given.findLast(
    ({ thumb, name, author }) => thumb !== "" && name !== userVoteName && author === caller.value?.author,
  )?.thumb;
  const endNote = (): void => {
    keepDraft("");
    setWriting(false);
    noteButton.current?.focus();
  };
  return {
    buttons: add && (
      <>
        {(["up", "down"] as const).map((thumb) => (
          <button
            type="button"
            class={`quiet thumb ${thumb}`}
            aria-label={`Thumb ${thumb}`}
            title={`Thumb ${thumb}`}
            aria-pressed={thumb === ownThumb}
            onClick={() => run(() => add({ thumb: thumb === ownThumb ? "none" : thumb }))}
          >
            <svg viewBox="0 0 16 16" aria-hidden="true">
              <path d="M1.5 7.5h3v6.5h-3zM4.5 8l3-6.2c1.6 0 2.2 1 1.9 2.3L9 6.5h4.2c.9 0 1.4.7 1.2 1.5l-1.2 4.8c-.2.7-.7 1.2-1.5 1.2H4.5" />
            </svg>
          </button>
        ))}
        <button
          ref={noteButton}
          type="button"
          class="quiet"
          aria-expanded={isWriting}
          onClick={() => (isWriting ? endNote() : setWriting(true))}
        >
          Note
        </button>
      </>
    ),
    below: (
      <>
        <FeedbackList of={given} />
        {add && isWriting && <NoteForm add={add} draft={draft} keepDraft={keepDraft} onEnd={endNote} />}
        <Problem text={problem} />
      </>
    ),
  };
}

interface ListProps {
  readonly of: readonly Feedback[];
  /** True for feedback on the whole conversation, or on messages that the page lacks. */
  readonly isApart?: boolean;
}

export function FeedbackList({ of, isApart = false }: ListProps): JSX.Element | null {
  if (of.length === 0) return null;
  const drawn = ({ thumb, score, name, label, note, author, time, message }: Feedback): JSX.Element => {
    const rating = [
      name === userVoteName ? "from the user" : name,
      score === undefined ? "" : `${showsExact.value ? score : Number(score.toPrecision(6))}`,
      label,
    ].filter(Boolean);
    return (
      <li>
        {thumb !== "" && <Badge tone={thumb === "up" ? "good" : "bad"}>thumb {thumb}</Badge>}
        {rating.length > 0 && (
          <b>
            <Text of={rating.join(" ")} />
          </b>
        )}
        {note !== "" && <PlainText of={note} />}
        <span class="remark">
          <Text of={author && `${author} · `} />
          <Time of={time} relative />
        </span>
        {isApart && message && (
          <a href={conversationLink(message.context, message.sequence)}>Open its message</a>
        )}
      </li>
    );
  };
  return (
    <Paged
      of={of}
      step={feedbackStep}
      show={(from, to) => [
        <ul class="feedback" aria-label="Feedback">
          {of.slice(from, to).map(drawn)}
        </ul>,
        of.length,
      ]}
    />
  );
}

interface NoteProps extends Pick<MessageFeedback, "draft" | "keepDraft"> {
  readonly add: AddFeedback;
  readonly onEnd: () => void;
}

function NoteForm({ add, draft, keepDraft, onEnd }: NoteProps): JSX.Element {
  const { run, isBusy, problem } = useAction();
  const text = useRef<HTMLTextAreaElement>(null);
  useLayoutEffect(() => {
    if (draft === undefined) text.current?.focus();
    else if (text.current !== null) text.current.value = draft;
  }, []);
  // An attempt that failed may have been stored all the same: until the text changes, the next one repeats it.
  const attempt = useRef("");
  const onSubmit = submitted((field) =>
    run(async () => {
      await add({ note: field("note"), idempotencyKey: (attempt.current ||= randomKey()) });
      onEnd();
    }),
  );
  const onKeyDown = ({ key, ctrlKey, metaKey, isComposing }: KeyboardEvent): void => {
    if (key === "Escape" && !isComposing) onEnd();
    if (key === "Enter" && (ctrlKey || metaKey)) text.current?.form?.requestSubmit();
  };
  const onInput = (): void => {
    attempt.current = "";
    keepDraft(text.current?.value ?? "");
  };
  return (
    <form class="note-form" onSubmit={onSubmit} onKeyDown={onKeyDown} onInput={onInput}>
      <textarea ref={text} name="note" aria-label="Your note" rows={2} required readOnly={isBusy} />
      <p class="heading">
        <button class="primary" aria-busy={isBusy}>
          Add the note
        </button>
        <button type="button" onClick={onEnd}>
          Cancel
        </button>
      </p>
      <Problem text={problem} />
    </form>
  );
}
