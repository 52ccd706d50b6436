/**
 * The download of a person's copy. The same id may be another person in another application, so the operator chooses.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { counted } from "../../src/core/counted.ts";
import { download, DownloadError } from "../shell/download.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { searchLink } from "../shell/router.ts";
import { explain, serverUrl } from "../shell/server.ts";
import {
  applicationsOf,
  type People,
  type Person,
  personIn,
  type Plan,
  planEverywhere,
  queryOf,
} from "./erasure.ts";

export function Download({ person }: { readonly person: Person }): JSX.Element {
  const { prefix: widest = "" } = person;
  const { value: plan, problem, retry } = useLoaded<Plan>((signal) => planEverywhere(person, signal), []);
  const folders =
    plan && (plan.applications.length < 2 ? [] : applicationsOf(plan).map(({ prefix }) => prefix));
  const [picked, pick] = useState<string>();
  const chosen = folders?.length === 0 ? widest : picked;
  const option = (prefix: string, name: string): JSX.Element => (
    <button type="button" onClick={() => pick(prefix)}>
      <Text of={name} />
    </button>
  );
  return (
    <section class="card page" aria-label="Download">
      <Problem text={problem} onRetry={retry} />
      {folders === undefined && problem === undefined && <p role="status">Planning…</p>}
      {folders !== undefined && folders.length > 0 && (
        <p class="row">
          From which application? The same id may be another person elsewhere.
          {folders.filter((prefix) => prefix.length > widest.length).map((prefix) => option(prefix, prefix))}
          {option(widest, widest === "" ? "All applications" : `All in ${widest}`)}
        </p>
      )}
      {chosen !== undefined && plan !== undefined && (
        <Copy key={chosen} person={personIn(person, chosen, plan)} />
      )}
    </section>
  );
}

function Copy({ person }: { readonly person: People }): JSX.Element {
  const [allowsGaps, setAllowsGaps] = useState(false);
  const { value: result, retry } = useLoaded<Result>(
    (signal) => saveCopy(person, allowsGaps, signal),
    [allowsGaps],
  );
  if (result === undefined) return <p role="status">Making the copy…</p>;
  if (result.problem === undefined)
    return (
      <div role="status">
        <p>
          The copy is saved{allowsGaps && ", but may be incomplete"}. It covers all time. Read it before you
          hand it out: notes and the results of tools may be about other people. Chats under the person's
          other ids, or under none, are not in it:{" "}
          <a href={searchLink({ q: `"${person.user.replaceAll('"', " ")}"` })}>search for the id</a>, the name
          and the address.
        </p>
        <Doubts of={result} />
      </div>
    );
  return (
    <>
      <Problem text={result.problem} onRetry={retry} />
      {result.mayHaveGaps === true && !allowsGaps && (
        <p>
          <button type="button" onClick={() => setAllowsGaps(true)}>
            Save what can be read
          </button>
        </p>
      )}
    </>
  );
}

function Doubts({ of: { groupChats = 0, doubtful = 0 } }: { readonly of: Result }): JSX.Element {
  return (
    <>
      {groupChats > 0 && (
        <p>
          <b>It has {counted(groupChats, "group chat")}, with other people's messages.</b> The names of those
          files end in <code>-group-chat</code>.
        </p>
      )}
      {doubtful > 0 && (
        <p>
          <b>It leaves out {counted(doubtful, "context")} that may be about this person, or about another.</b>{" "}
          The command <code>converge-ledger export --user</code> names each. Read it, and add what is the
          person's.
        </p>
      )}
    </>
  );
}

interface Result {
  readonly problem?: string;
  readonly mayHaveGaps?: boolean;
  readonly groupChats?: number;
  readonly doubtful?: number;
}

async function saveCopy(person: People, allowsGaps: boolean, signal: AbortSignal): Promise<Result> {
  const query = new URLSearchParams({ ...queryOf(person), allow_gaps: String(allowsGaps) });
  const name = `personal-data-${person.user}${allowsGaps ? "-incomplete" : ""}.zip`;
  try {
    const headers = await download({ name, url: `${serverUrl}/v1/export?${query}` }, signal);
    return {
      groupChats: Number(headers.get("Ledger-Group-Chats")),
      doubtful: Number(headers.get("Ledger-Doubtful-Contexts")),
    };
  } catch (error) {
    return { problem: explain(error), mayHaveGaps: error instanceof DownloadError && error.mayHaveGaps };
  }
}
