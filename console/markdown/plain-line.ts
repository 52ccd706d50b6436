import { writesMarkdown } from "./by-model.ts";

/** Marks of emphasis count only in pairs around words, so that `2 ** 8` and `__init__` stay as they are. */
const emphasis = /(?<![\w*])(\*{1,3}|~~)(?=[^\s*])([^*]*?[^\s*])\1(?![\w*])/g;
/** Its closing mark was in the part that is cut off. */
const cutEmphasis = /(?<!\S)\*\*(?=(?:[^\s*][^*]*)?…$)/;

/** Returns a preview. That of a model's text lacks Markdown's marks of headings, code, links, tables and emphasis. */
export function plainLine(line: string, role: string): string {
  if (!writesMarkdown(role)) return line;
  return withoutTable(line)
    .replaceAll(/^#{1,6} |(?<= )#{2,6} |```\w* ?/g, "")
    .replaceAll(/`([^`]+)`/g, "$1")
    .replaceAll(/\[([^[\]]+)\]\(https?:[^\s)]+\)/g, "$1")
    .replaceAll(emphasis, "$2")
    .replace(cutEmphasis, "");
}

/** Bars count as a table's only if the rule below its head is there. */
function withoutTable(line: string): string {
  const rest = line.replaceAll(/\|(?: ?:?-{3,}:? ?\|)+/g, "|");
  if (rest === line) return line;
  const cells = rest.split("|").map((cell) => cell.trim());
  return cells.filter((cell) => cell !== "").join(" · ");
}
