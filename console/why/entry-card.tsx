import type { JSX } from "preact";
import type { LinkedEntry, LinkState } from "../../src/client/why.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { Badge, Text, Time, type Tone } from "../shell/parts.tsx";
import { contextLink, conversationLink, entryLink, whyLink } from "../shell/router.ts";
import type { Card } from "./layout.ts";

const states: Readonly<Record<Exclude<LinkState, "stored">, readonly [Tone, string]>> = {
  erased: ["plain", "Its contents and its own causes are gone."],
  forbidden: ["warn", "You may not read this context."],
  missing: ["bad", "Its context has no such entry, as after a restore of an older backup."],
  differs: ["bad", "Another entry has taken this place, after a restore or a fork."],
  unavailable: ["warn", "It is damaged, or its nodes do not answer."],
};

const roleNames: Readonly<Record<string, string>> = {
  user: "User",
  assistant: "Assistant",
  summary: "Summary",
  task: "Task",
  prompt: "Prompt",
  retrieval: "Documents",
  tool: "Tool result",
  notice: "Failure",
  span: "Step of a trace",
  state: "Saved state",
};

export function nameOf({ context, sequence }: LinkedEntry): string {
  return `${context}@${sequence}`;
}

/** Only the links of the current card are stops of the Tab key. */
export function EntryCard({
  card,
  isCurrent,
}: {
  readonly card: Card;
  readonly isCurrent: boolean;
}): JSX.Element {
  const { id, entry, side, more, causes, effects } = card;
  const { context, sequence, state, time, key, by, role } = entry;
  const name = withoutControls(nameOf(entry));
  const tabIndex = isCurrent ? 0 : -1;
  // A cause that differs is not the entry that its place has now.
  const isThere = time !== undefined || state === "erased" || state === "unavailable";
  const inward = side === "causes" ? effects : causes;
  const isInferred = side !== "chosen" && inward.every((edge) => edge.isInferred);
  const title =
    role !== undefined ? (
      (roleNames[role] ?? "Message")
    ) : (
      <>
        <span class="why-context">
          <Text of={context} />
        </span>
        @{String(sequence)}
      </>
    );
  const shared = {
    id,
    tabIndex,
    class: "why-name",
    title: name,
    "aria-describedby": `${id}-text ${id}-links`,
  };
  return (
    <>
      <p class="why-head">
        {isThere ? (
          <a {...shared} href={whyLink(context, sequence)} aria-label={name} aria-current={side === "chosen"}>
            {title}
          </a>
        ) : (
          <a {...shared} role="link" aria-label={name} aria-disabled="true">
            {title}
          </a>
        )}
        {by !== "" && (
          <span class="why-author">
            {role === undefined ? "by" : "stored by"} <Text of={by} />
          </span>
        )}
      </p>
      <p class="why-text" id={`${id}-text`}>
        {state !== "stored" && <Badge tone={states[state][0]}>{state}</Badge>}{" "}
        {key !== "" && role === undefined && (
          <span class="why-key">
            <Text of={key} />{" "}
          </span>
        )}
        <Text of={textOf(card)} />
      </p>
      <p class="unseen" id={`${id}-links`}>
        {causes.length > 0 && (
          <Text
            of={`Caused by ${causes.map((edge) => `${nameOf(edge.cause.entry)}${edge.isInferred ? " (inferred)" : ""}`).join(", ")}.`}
          />
        )}
      </p>
      <p class="why-links">
        {time !== undefined && <Time ns={BigInt(time.getTime()) * 1_000_000n} />}
        {isThere && (
          <a href={entryLink(context, sequence)} tabIndex={tabIndex} aria-label={`Entry ${name}`}>
            Entry
          </a>
        )}
        {role !== undefined && (
          <a
            href={conversationLink(context, sequence)}
            tabIndex={tabIndex}
            aria-label={`In conversation: ${name}`}
          >
            In conversation
          </a>
        )}
        {state !== "forbidden" && role === undefined && (
          <a href={contextLink(context, sequence)} tabIndex={tabIndex} aria-label={`In context: ${name}`}>
            In context
          </a>
        )}
      </p>
      <p class="why-tags">
        {side === "chosen" && <span class="badge why-mark">this entry</span>}
        {isInferred && <span class="badge plain why-inferred">inferred</span>}
        {more.map((direction) => (
          <span class={`badge warn why-more-${direction}`}>more {direction}</span>
        ))}
      </p>
    </>
  );
}

function textOf({ entry: { state, excerpt, text }, side }: Card): string {
  if (state === "stored") return text ?? excerpt;
  return state === "differs" && side === "effects"
    ? `It names another entry that had the place of its cause. ${excerpt}`
    : states[state][1];
}
