/** Marks of emphasis count only in pairs around words, so that `2 ** 8` and `__init__` stay as they are. */
const emphasis = /(?<![\w*])(\*{1,3}|~~)(?=[^\s*])([^*]*?[^\s*])\1(?![\w*])/g;

/** Returns a preview without Markdown's marks of headings, code, links and emphasis. */
export function plainLine(line: string): string {
  return line
    .replaceAll(/^#{1,6} |(?<= )#{2,6} |```\w* ?/g, "")
    .replaceAll(/`([^`]+)`/g, "$1")
    .replaceAll(/\[([^[\]]+)\]\(https?:[^\s)]+\)/g, "$1")
    .replaceAll(emphasis, "$2");
}
