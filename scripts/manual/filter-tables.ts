/**
 * The tables of filters in docs/reference/conversations.md and docs/reference/usage.md.
 *
 * @module
 */

import { type Filter, type FilterTable, filtersOf, type Interface } from "../../src/core/filters/filter.ts";
import { code, literal, table } from "./markdown.ts";

const interfaceNames: Readonly<Record<Interface, string>> = {
  command: "command",
  http: "HTTP",
  mcp: "MCP",
  javascript: "JavaScript",
  python: "Python",
};

export function filterTable(filters: FilterTable): string {
  const overHttp = new Map(filtersOf(filters, "http").map(({ key, name }) => [key, name]));
  const rows = Object.entries(filters).map(([key, filter]) => {
    const name = code(key.replaceAll(/[A-Z]/g, "_$&").toLowerCase());
    const words = filter.http?.words;
    const names = words ? `${name}; over HTTP ${code(`${overHttp.get(key)}=${words[1]}`)}` : name;
    return [names, literal(filter.help), interfacesOf(filter)];
  });
  return table(["filter", "meaning", "only in"], rows);
}

function interfacesOf({ only = [] }: Filter): string {
  return only.map((where) => interfaceNames[where]).join(", ");
}
