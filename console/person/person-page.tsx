/**
 * One user's conversations, cost and related data.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { ConversationPage } from "../../src/client/conversations.ts";
import type { UsageReport } from "../../src/client/usage.ts";
import { ConversationRows } from "../conversations/conversation-rows.tsx";
import { Remarks } from "../shell/lists.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Text } from "../shell/parts.tsx";
import {
  allTime,
  changedLink,
  conversationsLink,
  environment,
  parameter,
  period,
  timeZone,
  usageLink,
} from "../shell/router.ts";
import { caller, ledger } from "../shell/server.ts";
import { Totals } from "../usage/totals.tsx";
import { Download } from "./download.tsx";
import type { Person } from "./erasure.ts";
import { Forget } from "./forget.tsx";
import { Related } from "./related.tsx";

const rowsMax = 20;

export function PersonPage(): JSX.Element {
  const [user, prefix] = [parameter("user"), parameter("prefix")];
  if (user.trim() === "") return <Heading title="The address names no person" />;
  const person = prefix === "" ? { user } : { user, prefix };
  return <PersonView key={JSON.stringify(person)} person={person} />;
}

function PersonView({ person }: { readonly person: Person }): JSX.Element {
  const [isForgetting, setForgetting] = useState(false);
  const [downloads, setDownloads] = useState(0);
  const mayErase = caller.value?.scopes.some((scope) => scope === "*" || scope.startsWith("erase:")) === true;
  const toggleForgetting = (): void => {
    // Both panels ask for an application, and a click in the wrong one would save a copy.
    setDownloads(0);
    setForgetting(!isForgetting);
  };
  return (
    <>
      <Heading title={person.user}>
        <Badge tone="plain">person</Badge>
        <button type="button" class="at-end" onClick={() => setDownloads(downloads + 1)}>
          Download
        </button>
        {mayErase ? (
          <button type="button" onClick={toggleForgetting}>
            {isForgetting ? "Back to the conversations" : "Forget this person"}
          </button>
        ) : (
          <small class="muted">
            Forgetting a person needs the scope <code>erase</code>.
          </small>
        )}
      </Heading>
      {person.prefix !== undefined && (
        <p class="muted">
          Only in <Text of={person.prefix} />. <a href={changedLink({ prefix: "" })}>Show all applications</a>
        </p>
      )}
      {downloads > 0 && <Download key={downloads} person={person} />}
      {isForgetting ? (
        <Forget person={person} />
      ) : (
        <>
          <Activity person={person} />
          <Related person={person} />
        </>
      )}
    </>
  );
}

function Activity({ person }: { readonly person: Person }): JSX.Element {
  const [during, sort] = [period.value, parameter("sort") || "time"];
  const label = environment.value || undefined;
  const filters = { ...person, during, label, timeZone };
  const usage = useLoaded<UsageReport>((signal) => ledger.usage({ ...filters, signal }), [during, label]);
  const {
    value: list,
    problem,
    retry,
  } = useLoaded<ConversationPage>(
    (signal) => ledger.conversations({ ...filters, sort, limit: rowsMax, markRunning: true, signal }),
    [during, label, sort],
  );
  if (problem !== undefined) return <Problem text={problem} onRetry={retry} />;
  if (list === undefined)
    return (
      <p role="status" class="muted">
        Loading…
      </p>
    );
  const isWhole = list.gaps.length === 0 && list.nextPageToken === "" && !list.behind?.notice;
  const gaps = new Set([...list.gaps, ...(usage.value?.gaps ?? [])]);
  if (list.behind?.notice) gaps.add(list.behind.notice);
  return (
    <>
      <Problem text={usage.problem} onRetry={usage.retry} />
      <Remarks name="Gaps" tone="problem" texts={[...gaps]} />
      {list.conversations.length === 0 ? (
        <p class="card">
          {isWhole ? "No conversation names this person" : "No conversation was found so far"}
          {during !== undefined && " in this period"}
          {label !== undefined && " in this environment"}.
        </p>
      ) : (
        <>
          <div class="person-totals">{usage.value !== undefined && <Totals report={usage.value} />}</div>
          <ConversationRows of={list.conversations} sort={sort} />
        </>
      )}
      <p class="row">
        {list.nextPageToken !== "" && <a href={conversationsLink({ ...person, sort })}>More conversations</a>}
        {during !== undefined && <a href={changedLink({ during: allTime })}>Show all time</a>}
        {list.conversations.length > 0 && <a href={usageLink({ ...person })}>Their tools and models</a>}
      </p>
    </>
  );
}
