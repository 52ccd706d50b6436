import { posix } from "node:path";

export interface Shipment {
  /** The paths of the package's files, from the project's root. */
  readonly paths: readonly string[];
  /** The address of the project's root at this version, if the project has a repository. */
  readonly sourceUrl: string | undefined;
}

const codeBlock = /^ *(?<fence>`{3,})[^`\n]*\n[^]*?^ *\k<fence>/;
const codeSpan = /(?<ticks>`+)[^`]+\k<ticks>/;
const inlineLink = /(?<bang>!?)\[(?<text>(?:[^[\]]|\[[^[\]]*\])*)\]\((?<target>[^)\s]+)\)/;
/** Code comes first, so that text in it that looks like a link stays as it is. */
const codeOrLink = new RegExp([codeBlock, codeSpan, inlineLink].map(({ source }) => source).join("|"), "gm");

/**
 * Returns the Markdown of the file at `path` without relative links to files that are not shipped. Such a link points into the
 * repository or, if the project has none, becomes text that names the file.
 */
export function withShippedLinks(markdown: string, path: string, { paths, sourceUrl }: Shipment): string {
  return markdown.replaceAll(codeOrLink, (whole: string, ...rest: unknown[]) => {
    const { bang, text, target } = rest.at(-1) as Partial<Record<"bang" | "text" | "target", string>>;
    if (text === undefined || target === undefined || /^(?:#|[a-z][a-z0-9+.-]*:)/i.test(target)) return whole;
    const [relative = "", fragment] = target.split("#");
    const file = posix.join(posix.dirname(path), relative).replace(/\/$/, "");
    if (file === "." || paths.some((shipped) => shipped === file || shipped.startsWith(`${file}/`)))
      return whole;
    if (sourceUrl !== undefined) {
      const suffix = `${bang === "" ? "" : "?raw=true"}${fragment === undefined ? "" : `#${fragment}`}`;
      return `${bang}[${text}](${sourceUrl}/${file}${suffix})`;
    }
    return text.includes(file) ? `${text} (in the source code)` : `${text} (\`${file}\` in the source code)`;
  });
}
