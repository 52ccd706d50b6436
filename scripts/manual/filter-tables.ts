/**
 * The tables of filters in docs/reference/conversations.md and docs/reference/usage.md.
 *
 * @module
 */

import { type FilterTable, filtersOf, type Interface } from "../../src/core/filters/filter.ts";
import { code, literal, table } from "./markdown.ts";

const headings: Readonly<Record<Interface, string>> = {
  command: "command",
  http: "HTTP",
  mcp: "MCP",
  javascript: "JavaScript",
  python: "Python",
};

export function filterTable(filters: FilterTable): string {
  const interfaces = Object.keys(headings) as Interface[];
  const rows = Object.entries(filters).map(([key, { help }]) => [
    ...interfaces.map((where) => spellingOf(filters, key, where)),
    literal(help),
  ]);
  return table([...Object.values(headings), "meaning"], rows);
}

function spellingOf(filters: FilterTable, key: string, where: Interface): string {
  const filter = filtersOf(filters, where).find((each) => each.key === key);
  if (filter === undefined) return "";
  const { name, command, http } = filter;
  if (where === "command") return code(command?.isArgument ? name.toUpperCase() : `--${name}`);
  return code(where === "http" && http?.words ? `${name}=${http.words[1]}` : name);
}
