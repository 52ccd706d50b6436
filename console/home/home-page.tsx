/**
 * The page of contexts. Its parts load independently, so that a slow one delays no other.
 *
 * @module
 */

import type { JSX } from "preact";
import { listedPrefix } from "../../src/client/context-pattern.ts";
import { ContextList, useContexts, wantedContexts } from "../contexts/context-list.tsx";
import type { Shown, Wanted } from "../contexts/listing.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Text } from "../shell/parts.tsx";
import { pageLink, parameter } from "../shell/router.ts";
import { ledger, may, outage } from "../shell/server.ts";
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
          <a
            href={pageLink("contexts", {
              prefix: parent,
              order: parameter("order"),
              span: parameter("span"),
            })}
          >
            Up to <Text of={parent || "all contexts"} />
          </a>
        )}
      </Heading>
      <Problem text={problem} />
      {isEmpty ? (
        <p class="card">
          {may("read:*") ? "There are no contexts yet." : "There is no context that this token may read."}
        </p>
      ) : (
        <>
          <SearchBox prefix={prefix} />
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
