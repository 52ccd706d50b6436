import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import type { ConversationSummary } from "../../src/client/conversations.ts";
import { isOnlyStopped } from "../../src/core/money.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import { fileNameOf } from "../../src/readers/files/paths.ts";
import { count, counted } from "../shell/format.ts";
import { Money } from "../shell/money.tsx";
import { moveFocus } from "../shell/move-focus.ts";
import { Badge, Duration, Text, Time, Unknown } from "../shell/parts.tsx";
import { changedLink, parameter, personLink } from "../shell/router.ts";
import { type Copy, useCopy } from "../shell/use-copy.tsx";
import { lastList, rowLink } from "./last-list.ts";
import { Outcome } from "./outcome.tsx";

interface RowsProps {
  readonly of: readonly ConversationSummary[];
  /** The order of the rows. If it is given, the headers are links that set the parameter `sort`. */
  readonly sort?: string;
  /** Of a search. */
  readonly words?: string;
}

const sortNames = { time: "Time", duration: "Duration", tokens: "Tokens", cost: "Cost" } as const;

let openedId: string | undefined;

/** The table of conversations. It becomes the list in which a conversation has a previous and a next one. */
export function ConversationRows({ of: conversations, sort, words = "" }: RowsProps): JSX.Element {
  const body = useRef<HTMLTableSectionElement>(null);
  const [copy, copied] = useCopy();
  // The way back from a conversation ends at its row.
  useLayoutEffect(() => {
    const index = conversations.findIndex(({ id }) => id === openedId);
    openedId = undefined;
    if (lastList.peek()?.link === location.href && document.activeElement?.matches("body, main"))
      body.current?.rows[index]?.querySelector("a")?.focus();
  }, []);
  useLayoutEffect(() => {
    lastList.value = { link: location.href, conversations, words };
  }, [conversations, words]);
  return (
    <div class="card flush conversation-rows">
      <table aria-label="Conversations">
        <thead>
          <tr>
            <th scope="col">Conversation</th>
            <th scope="col" class="row-user">
              {ownerHeading(conversations)}
            </th>
            {Object.entries(sortNames).map(([order, name]) => (
              <th
                scope="col"
                class={`number row-${order}`}
                aria-sort={order === sort ? "descending" : undefined}
              >
                {sort === undefined ? name : <a href={changedLink({ sort: order })}>{name}</a>}
              </th>
            ))}
          </tr>
        </thead>
        <tbody ref={body} onKeyDown={(event) => moveFocus(event, ".row-title a")}>
          {conversations.map((summary) => (
            <Row key={summary.id} summary={summary} words={words} copy={copy} />
          ))}
        </tbody>
      </table>
      {copied}
    </div>
  );
}

/** A coding agent's conversation seldom names a user, so its project stands in that column. */
function ownerHeading(conversations: readonly ConversationSummary[]): string {
  if (!conversations.some(({ user, project }) => user === "" && project)) return "User";
  return conversations.some(({ user }) => user !== "") ? "User / project" : "Project";
}

interface RowProps {
  readonly summary: ConversationSummary;
  readonly words: string;
  readonly copy: Copy;
}

function Row({ summary, words, copy }: RowProps): JSX.Element {
  const { id } = summary;
  // Messages that were stored together, without times of their own, tell no duration.
  const durationMs = summary.durationMs || undefined;
  const tokens = summary.inputTokens + summary.outputTokens;
  const copyLabel = `Copy the id ${withoutControls(id)}`;
  return (
    <tr class={summary.waitsFor ? "row-waiting" : summary.failed ? "row-failed" : ""}>
      <th scope="row">
        <div class="row-title">
          <a href={rowLink(summary, words)} onClick={() => (openedId = id)}>
            <Text of={summary.title || summary.firstQuestion || id} />
          </a>
          <Marks of={summary} />
        </div>
        <Outcome of={summary} words={words} />
        <button
          type="button"
          class="row-id"
          aria-label={copyLabel}
          title={copyLabel}
          onClick={() => copy("the id", () => id)}
        >
          <span>
            <Text of={id} />
          </span>
        </button>
      </th>
      <td class="row-user">
        <Owner of={summary} />
      </td>
      <td class="number muted">
        <Time of={summary.ended ?? summary.updated} relative />
      </td>
      <td class="number">
        <Duration ms={durationMs} />
      </td>
      <td class="number row-tokens">
        {tokens > 0 ? <data value={tokens}>{count(tokens)}</data> : <Unknown />}
      </td>
      <td class="number row-cost">
        <Money of={summary.spend} />
      </td>
    </tr>
  );
}

function Owner({ of: { user, project } }: { readonly of: ConversationSummary }): JSX.Element {
  if (user !== "")
    return (
      <a href={personLink(user, parameter("prefix"))} title={withoutControls(user)}>
        <Text of={user} />
      </a>
    );
  if (!project) return <Unknown />;
  return (
    <span title={withoutControls(project)}>
      <Text of={fileNameOf(project) || project} />
    </span>
  );
}

function Marks({
  of: { feedback, erasedEntries, problem, spend, running },
}: {
  readonly of: ConversationSummary;
}): JSX.Element {
  const { thumbsUp = 0, thumbsDown = 0, notes = 0 } = feedback ?? {};
  const stops = spend?.stoppedCalls ?? 0;
  return (
    <>
      {running && <Badge tone="good">running</Badge>}
      {thumbsDown > 0 && <Badge tone="bad">{counted(thumbsDown, "thumb")} down</Badge>}
      {thumbsUp > 0 && <Badge tone="good">{counted(thumbsUp, "thumb")} up</Badge>}
      {notes > 0 && <Badge tone="plain">{counted(notes, "note")}</Badge>}
      {stops > 0 && <Badge tone="plain">{isOnlyStopped(spend) ? "stopped" : counted(stops, "stop")}</Badge>}
      {erasedEntries > 0 && <Badge tone="warn">partly erased</Badge>}
      {problem !== "" && (
        <span class="badge warn row-problem" title={withoutControls(problem)}>
          incomplete
        </span>
      )}
    </>
  );
}
