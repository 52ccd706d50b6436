import type { JSX } from "preact";
import type { ContextInfo } from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { count, size } from "../shell/format.ts";
import { Badge, Table, Text, Time } from "../shell/parts.tsx";
import { contextLink, pageLink } from "../shell/router.ts";
import { hasJustGrown } from "./growth.ts";
import { foldersOf, type Shown } from "./listing.ts";

/** Contexts in the order of their ids, below their folders. */
export function ContextTree({ shown }: { readonly shown: Shown }): JSX.Element {
  return (
    <Table
      name="Contexts"
      columns={["Context", ["Entries", "number"], ["Size", "number wide"], ["Last change", "number"]]}
    >
      {rowsOf(shown)}
    </Table>
  );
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
        <a href={pageLink("contexts", { prefix: folder, order: "id" })}>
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
      <td class="number muted">
        <Time ns={lastAppendedAtNs} />
      </td>
    </tr>
  );
}
