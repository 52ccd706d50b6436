/**
 * The figures below a conversation's title, and the link to its failures.
 *
 * @module
 */

import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { isFailure } from "../../src/readers/turns.ts";
import { shortened } from "../../src/core/json-view.ts";
import { traceOf } from "../context/rows.ts";
import type { TranscriptState } from "../context/transcript.ts";
import type { Wanted } from "../context/use-feed.ts";
import { tokensText } from "../conversation/turn.tsx";
import { costNote } from "../shell/cost-text.ts";
import { count } from "../shell/format.ts";
import { Money } from "../shell/money.tsx";
import { Duration, type Parent, Text, Time, Unknown } from "../shell/parts.tsx";
import { contextLink, personLink } from "../shell/router.ts";

interface Props {
  readonly summary: ConversationSummary | undefined;
  /** Those that the page's own entries name. */
  readonly users: readonly string[];
}

const usersMax = 5;

export function Facts({ summary, users: named }: Props): JSX.Element {
  const { user = "", started, durationMs, inputTokens = 0, outputTokens = 0, spend } = summary ?? {};
  const users = [...new Set([user, ...named])].filter(Boolean);
  const tokens = inputTokens + outputTokens;
  return (
    <dl class="chat-facts">
      <Fact name="User">
        {users.length === 0 && <Unknown />}
        {users.slice(0, usersMax).map((each) => (
          <a href={personLink(each)}>
            <Text of={shortened(each)} />
          </a>
        ))}
        {users.length > usersMax && `and ${count(users.length - usersMax)} more`}
      </Fact>
      <Fact name="Started">
        <Time of={started} />
      </Fact>
      <Fact name="Duration">
        {/* Messages that were stored at once tell no duration. */}
        <Duration ms={durationMs || undefined} />
      </Fact>
      <Fact name="Tokens">
        {tokens === 0 ? (
          <Unknown />
        ) : (
          <span title={tokensText(inputTokens, outputTokens)}>{count(tokens)}</span>
        )}
      </Fact>
      <Fact name="Cost">
        <Money of={spend} /> <span class="remark">{costNote(spend)}</span>
      </Fact>
    </dl>
  );
}

function Fact({ name, children }: Parent & { readonly name: string }): JSX.Element {
  return (
    <div>
      <dt class="remark">{name}</dt>
      <dd>{children}</dd>
    </div>
  );
}

export function NextFailure(props: {
  readonly of: TranscriptState;
  readonly wanted: Wanted;
}): JSX.Element | undefined {
  const { messages, hasTraces } = props.of;
  const { contextId, at = 0n, trace } = props.wanted;
  const failed = useMemo(
    () => messages.flatMap((message) => message.parts.filter(isFailure).map(() => message)),
    [messages],
  );
  const passed = failed.findLastIndex((message) => traceOf(message) === trace && message.sequence <= at);
  const next = failed[(passed + 1) % failed.length];
  return (
    next && (
      <a
        class="badge bad"
        href={contextLink(contextId, next.sequence, {
          trace: traceOf(next),
          view: hasTraces ? "conversation" : undefined,
        })}
        title="Go to the next failure"
      >
        {count(failed.length)} failed
      </a>
    )
  );
}
