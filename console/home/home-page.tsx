/**
 * The first screen. Its parts load independently, so that a slow one delays no other.
 *
 * @module
 */

import type { JSX } from "preact";
import { listedPrefix } from "../../src/client/context-pattern.ts";
import { ContextList, useContexts, wantedContexts } from "../contexts/context-list.tsx";
import type { Shown, Wanted } from "../contexts/listing.ts";
import { NewestConversations } from "../conversations/newest-conversations.tsx";
import { Command, commandLine, Snippet } from "../shell/copy.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Text } from "../shell/parts.tsx";
import { pageLink, parameter } from "../shell/router.ts";
import { caller, ledger, outage, serverUrl } from "../shell/server.ts";
import { defaultPrefix, tracePrefixOf } from "../traces/links.ts";
import { Activity } from "./activity.tsx";
import { Folders } from "./folders.tsx";
import { SearchBox } from "./search-box.tsx";

export function HomePage(): JSX.Element {
  const given = parameter("prefix");
  const listed = useLoaded((signal) => listedPrefix({ client: ledger, signal }, given), [given]);
  const prefix = given.endsWith("*") ? listed.value : given;
  return prefix === undefined ? <Problem text={listed.problem} /> : <Overview prefix={prefix} />;
}

function Overview({ prefix }: { readonly prefix: string }): JSX.Element {
  const wanted = wantedContexts(prefix);
  const { value, problem } = useContexts(wanted);
  const isLive = outage.value === "" && problem === undefined;
  const hasNone = value?.contexts.length === 0 && value.next === undefined && value.unanswered.size === 0;
  const isEmpty = hasNone && prefix + wanted.after + wanted.filter === "";
  const parent = prefix.replace(/[^/]*\/?$/, "");
  return (
    <>
      <Heading title={prefix === "" ? "Contexts" : `Contexts in ${prefix}`}>
        <span role="status">
          <Badge tone={isLive ? "good" : "warn"}>{isLive ? "live" : "not live"}</Badge>
        </span>
        {prefix !== "" && (
          <a href={pageLink("contexts", { prefix: parent, order: parameter("order"), span: parameter("span") })}>
            Up to <Text of={parent || "all contexts"} />
          </a>
        )}
      </Heading>
      <Problem text={problem} />
      {isEmpty ? (
        <Beginning />
      ) : (
        <>
          <SearchBox prefix={prefix} />
          <NewestConversations prefix={prefix} />
          <Activity prefix={prefix} />
          <div class="overview">
            <Folders prefix={prefix} />
            <ContextList shown={value && withoutTraceLists(value, wanted)} wanted={wanted} />
          </div>
        </>
      )}
    </>
  );
}

/** Each run also changes the lists of traces of its service and its conversation, which would crowd the latest changes. */
function withoutTraceLists(shown: Shown, { prefix, filter, order }: Wanted): Shown {
  if (order !== "recent" || prefix + filter !== "") return shown;
  const contexts = shown.contexts.filter(
    ({ contextId }) => !contextId.startsWith(defaultPrefix) || tracePrefixOf(contextId) !== undefined,
  );
  return contexts.length === 0 ? shown : { ...shown, contexts };
}

function Beginning(): JSX.Element {
  if (caller.value?.id !== "") return <p class="card">There is no context that this token may read.</p>;
  const python = [
    "from converge_ledger.langgraph import LedgerSaver",
    `graph = builder.compile(checkpointer=LedgerSaver(${JSON.stringify(serverUrl)}))`,
  ];
  const variables = Object.entries({
    OTEL_EXPORTER_OTLP_ENDPOINT: serverUrl,
    OTEL_EXPORTER_OTLP_PROTOCOL: "http/protobuf",
    OTEL_METRICS_EXPORTER: "none",
    OTEL_INSTRUMENTATION_GENAI_CAPTURE_MESSAGE_CONTENT: "true",
  }).map(([name, value]) => commandLine(["export", `${name}=${value}`]));
  return (
    <div class="card page">
      <p>There are no contexts yet. Connect an agent, and its conversations appear here.</p>
      <p>With LangGraph, make the ledger the checkpointer:</p>
      <Snippet name="the Python code" text={python.join("\n")} />
      <p>For a program with OpenTelemetry, set these variables:</p>
      <Snippet name="the variables" text={variables.join("\n")} />
      <p>Or append an entry by hand:</p>
      <Command
        name="the command"
        words={[
          "curl",
          "-d",
          '{"role":"user","content":"Hello"}',
          `${serverUrl}/v1/contexts/demo/entries?key=messages`,
        ]}
      />
      <p>To look around first, start a temporary ledger with a month of example conversations and traces:</p>
      <Command name="the demo command" words={["converge-ledger", "demo"]} />
    </div>
  );
}
