import type { JSX } from "preact";
import { count } from "../shell/format.ts";
import { type Loaded, useLoaded } from "../shell/loading.ts";
import { Problem } from "../shell/parts.tsx";
import { go, pageLink, parameter } from "../shell/router.ts";
import { ContextTree } from "./context-tree.tsx";
import { withGrowth } from "./growth.ts";
import { readListing, type Shown, type Wanted } from "./listing.ts";
import { RecentContexts } from "./recent-contexts.tsx";

/** Reads the address. In addresses of earlier versions, `after` or `filter` without `order` means the order by id. */
export function wantedContexts(prefix: string): Wanted {
  const [after, filter, order] = [parameter("after"), parameter("filter"), parameter("order")];
  const isRecent = order === "recent" || after + filter + order === "";
  return { prefix, after, filter, order: isRecent ? "recent" : "id" };
}

export function useContexts(wanted: Wanted): Loaded<Shown> {
  const { prefix, after, filter, order } = wanted;
  return useLoaded<Shown>(
    async (signal, before) => withGrowth(await readListing(wanted, signal), before),
    [prefix, after, filter, order],
    filter === "" ? 2000 : 5000,
  );
}

interface ListProps {
  readonly shown: Shown | undefined;
  readonly wanted: Wanted;
}

export function ContextList({ shown, wanted }: ListProps): JSX.Element {
  const { prefix, filter, order } = wanted;
  const isRecent = order === "recent";
  const link = (changes: Partial<Wanted>): string =>
    pageLink("contexts", { prefix, filter, order, span: parameter("span"), ...changes });
  // The field stays while its text is deleted: the address then still names the order.
  const hasFilter = !isRecent || parameter("order") !== "";
  return (
    <section class="context-list" aria-labelledby="contexts-title">
      <div class="heading">
        <h2 id="contexts-title" class="grow">
          {isRecent ? "Last changed" : "By id"}
        </h2>
        {hasFilter && (
          <input
            type="search"
            aria-label="Filter"
            placeholder="Part of an id"
            value={filter}
            onInput={({ currentTarget }) => go(link({ filter: currentTarget.value }), "replaceState")}
          />
        )}
        <a href={link({ order: isRecent ? "id" : "recent" })}>
          {isRecent ? "Sort by id" : "Sort by last change"}
        </a>
      </div>
      {shown !== undefined && <Contexts shown={shown} isRecent={isRecent} />}
      {shown?.next !== undefined && (
        <p>
          {filter !== "" && `Searched ${count(shown.searched)} ids. `}
          <a href={link({ after: shown.next })} onClick={() => scrollTo(0, 0)}>
            More contexts
          </a>
        </p>
      )}
    </section>
  );
}

function Contexts({ shown, isRecent }: { readonly shown: Shown; readonly isRecent: boolean }): JSX.Element {
  const { contexts, unanswered } = shown;
  const List = isRecent ? RecentContexts : ContextTree;
  return (
    <>
      {unanswered.size > 0 && (
        <Problem text={`Contexts may be missing: no answer from ${[...unanswered].join(", ")}.`} />
      )}
      {contexts.length === 0 ? <p class="card">No context matches.</p> : <List shown={shown} />}
    </>
  );
}
