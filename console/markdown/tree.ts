/**
 * Parses Markdown into a bounded tree of known elements. No HTML is made or read.
 *
 * @module
 */

import markdownIt, { type Token } from "markdown-it";

export type Node = string | Branch | Link;

export interface Branch {
  readonly tag: (typeof tags)[number] | "heading" | "span";
  readonly children: Node[];
  /** The first number of a list. */
  readonly start?: number;
  readonly align?: string | undefined;
}

export interface Link {
  readonly tag: "a";
  readonly children: Node[];
  readonly target: string;
}

// prettier-ignore
const tags = ["p", "blockquote", "ul", "ol", "li", "table", "thead", "tbody", "tr", "th", "td", "em", "strong", "s", "code", "pre", "br", "hr"] as const;
const depthMax = 20;
const tokensMax = 5000;
const targetLengthMax = 2000;

// The parser drops blocks below `maxNesting`, so that limit is the greater one.
const parser = markdownIt({ html: false, linkify: false, typographer: false, maxNesting: depthMax + 2 });
// A link that is refused stays as it was written.
parser.validateLink = (address) => targetOf(address) !== undefined;

/** Returns the address as the browser will read it, if it may be a link. A user name in it could pass for the host. */
function targetOf(address: string): string | undefined {
  const url = address.length <= targetLengthMax ? URL.parse(address) : null;
  const isAllowed = url && /^(https?|mailto):$/.test(url.protocol) && url.username + url.password === "";
  return isAllowed ? url.href : undefined;
}

/** Returns undefined for a text with too many elements, or too deep ones. */
export function treeOf(text: string): Node[] | undefined {
  const tokens = parser
    .parse(text, {})
    .flatMap((token) => (token.type === "inline" ? (token.children ?? []) : token));
  if (tokens.length > tokensMax) return undefined;
  const root: Node[] = [];
  const open = [root];
  for (const token of tokens) {
    if (token.nesting === -1) open.pop();
    else {
      const node = nodeOf(token);
      open.at(-1)?.push(node);
      if (token.nesting === 1 && typeof node !== "string") open.push(node.children);
      if (open.length > depthMax) return undefined;
    }
  }
  return root;
}

function nodeOf(token: Token): Node {
  const { type, content, hidden } = token;
  const attribute = (name: string): string => `${token.attrGet(name) ?? ""}`;
  if (type === "text") return content;
  if (type === "code_inline") return { tag: "code", children: [content] };
  if (type === "fence" || type === "code_block")
    return { tag: "pre", children: [content.replace(/\n$/, "")] };
  if (type === "heading_open") return { tag: "heading", children: [] };
  if (type === "ordered_list_open")
    return { tag: "ol", children: [], start: Number(attribute("start") || 1) };
  if (type === "link_open" || type === "image") {
    const target = targetOf(attribute(type === "image" ? "src" : "href"));
    const children = type === "image" ? [`Image, not loaded${content && `: ${content}`}`] : [];
    return target === undefined ? { tag: "span", children } : { tag: "a", children, target };
  }
  const tag = hidden ? undefined : tags.find((known) => known === token.tag);
  return { tag: tag ?? "span", children: [], align: /right|center/.exec(attribute("style"))?.[0] };
}
