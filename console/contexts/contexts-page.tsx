import type { JSX } from "preact";
import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { Command } from "../shell/copy.tsx";
import { count, size } from "../shell/format.ts";
import { useLoaded } from "../shell/loading.ts";
import { Badge, Heading, Problem, Table, Text, Time } from "../shell/parts.tsx";
import { contextLink, go, pageLink, parameter } from "../shell/router.ts";
import { caller, outage, serverUrl } from "../shell/server.ts";
import { foldersOf, type Listing, readListing, type Wanted } from "./listing.ts";

interface Shown extends Listing {
  /** When contexts were last seen to grow, by the clock of the page. */
  readonly grewMs: ReadonlyMap<string, number>;
}

const activeMs = 10_000;

export function ContextsPage(): JSX.Element {
  const wanted = {
    prefix: parameter("prefix"),
    after: parameter("after"),
    filter: parameter("filter"),
    order: parameter("order"),
  };
  const { prefix, after, filter, order } = wanted;
  const { value, problem } = useLoaded<Shown>(
    async (signal, before) => withGrowth(await readListing(wanted, signal), before),
    [prefix, after, filter, order],
    filter === "" && order !== "recent" ? 1500 : 5000,
  );
  const isLive = outage.value === "" && problem === undefined;
  const parent = prefix.replace(/[^/]*\/?$/, "");
  return (
    <>
      <Heading title={prefix === "" ? "Contexts" : `Contexts in ${prefix}`}>
        <span role="status">
          <Badge tone={isLive ? "good" : "warn"}>{isLive ? "live" : "not live"}</Badge>
        </span>
        <a href={pageLink("", { prefix, filter, order: order === "recent" ? "" : "recent" })}>
          {order === "recent" ? "Sort by id" : "Sort by last change"}
        </a>
        {prefix !== "" && (
          <a href={pageLink("", { prefix: parent, order })}>
            Up to <Text of={parent || "all contexts"} />
          </a>
        )}
      </Heading>
      <label>
        Filter
        <input
          type="search"
          placeholder="Part of an id"
          value={filter}
          onInput={({ currentTarget }) =>
            go(pageLink("", { prefix, filter: currentTarget.value, order }), "replaceState")
          }
        />
      </label>
      <Problem text={problem} />
      {value !== undefined && <Contexts shown={value} wanted={wanted} />}
    </>
  );
}

function withGrowth(listing: Listing, before: Shown | undefined): Shown {
  const known = new Map(before?.contexts.map(({ contextId, latestSequence }) => [contextId, latestSequence]));
  const grewMs = listing.contexts.map(({ contextId, latestSequence }): [string, number] => {
    const hasGrown = before !== undefined && known.get(contextId) !== latestSequence;
    return [contextId, hasGrown ? Date.now() : (before?.grewMs.get(contextId) ?? 0)];
  });
  return { ...listing, grewMs: new Map(grewMs) };
}

function Contexts({ shown, wanted }: { readonly shown: Shown; readonly wanted: Wanted }): JSX.Element {
  const { contexts, unanswered, searched, next } = shown;
  return (
    <>
      {unanswered.size > 0 && (
        <Problem text={`Contexts may be missing: no answer from ${[...unanswered].join(", ")}.`} />
      )}
      {contexts.length === 0 ? (
        <Nothing isAll={wanted.prefix + wanted.after + wanted.filter === ""} />
      ) : (
        <Table
          name="Contexts"
          columns={[
            "Context",
            ["Entries", "number"],
            ["Size", "number wide"],
            ["Last change", "number wide"],
          ]}
        >
          {wanted.order === "recent"
            ? contexts.map((context) => contextRow(context, 0, hasJustGrown(shown, context)))
            : rowsOf(shown)}
        </Table>
      )}
      {next !== undefined && (
        <p>
          {wanted.filter !== "" && `Searched ${count(searched)} ids. `}
          <a href={pageLink("", { ...wanted, after: next })} onClick={() => scrollTo(0, 0)}>
            More contexts
          </a>
        </p>
      )}
    </>
  );
}

function hasJustGrown({ grewMs }: Shown, { contextId }: ContextInfo): boolean {
  return Date.now() - (grewMs.get(contextId) ?? 0) < activeMs;
}

function rowsOf(shown: Shown): JSX.Element[] {
  const { contexts, cut, prefix } = shown;
  return contexts.flatMap((context, index) => {
    const id = context.contextId;
    const folders = foldersOf(id, prefix);
    const open = foldersOf(contexts[index - 1]?.contextId ?? "", prefix);
    const rows = folders.flatMap((folder, depth) =>
      open.includes(folder)
        ? []
        : [folderRow(folder, depth, folder.slice((folders[depth - 1] ?? prefix).length))],
    );
    rows.push(contextRow(context, folders.length, hasJustGrown(shown, context)));
    const [top = ""] = folders;
    if (cut.has(top) && contexts[index + 1]?.contextId.startsWith(top) !== true)
      rows.push(folderRow(top, 1, `All in ${top}`));
    return rows;
  });
}

function indented(depth: number): Record<string, string> {
  return { paddingLeft: `${0.9 + 1.1 * depth}rem` };
}

function folderRow(folder: string, depth: number, name: string): JSX.Element {
  return (
    <tr key={`folder ${depth} ${folder}`} class="folder">
      <td colSpan={4} style={indented(depth)}>
        <a href={pageLink("", { prefix: folder })}>
          <Text of={name} />
        </a>
      </td>
    </tr>
  );
}

function contextRow(
  { contextId, latestSequence, bytes, lastAppendedAtNs }: ContextInfo,
  depth: number,
  isActive: boolean,
): JSX.Element {
  return (
    <tr key={`context ${contextId}`}>
      <th scope="row" style={indented(depth)}>
        <a href={contextLink(contextId)}>
          <Text of={contextId} />
        </a>{" "}
        {isActive && <Badge tone="good">active</Badge>}
      </th>
      <td class="number">{count(latestSequence)}</td>
      <td class="number wide">{size(bytes)}</td>
      <td class="number wide muted">
        <Time ns={lastAppendedAtNs} />
      </td>
    </tr>
  );
}

function Nothing({ isAll }: { readonly isAll: boolean }): JSX.Element {
  if (!isAll) return <p class="card">No context matches.</p>;
  if (caller.value?.id !== "") return <p class="card">There is no context that this token may read.</p>;
  return (
    <div class="card page">
      <p>There are no contexts yet. Append an entry, and it appears here:</p>
      <Command
        name="the command"
        words={[
          "curl",
          "-d",
          '{"role":"user","content":"Hello"}',
          `${serverUrl}/v1/contexts/demo/entries?key=messages`,
        ]}
      />
    </div>
  );
}
