/**
 * A small tree of elements, which is written as HTML for a file and as text for a terminal. Strings in it are always text.
 *
 * @module
 */

import { unicodeEscape, withoutControls } from "../../core/utf8.ts";

type Tag = "h1" | "h2" | "h3" | "p" | "pre" | "ul" | "li" | "section" | "div" | "b" | "bdi" | "code" | "img";

export interface Markup {
  readonly tag: Tag;
  readonly attributes: Readonly<Record<string, string>>;
  readonly children: readonly (Markup | string)[];
}

/** Lists are spread. `false`, `undefined` and empty text are left out. */
export type Child = Markup | string | false | undefined | readonly Child[];

const inlineTags: ReadonlySet<Tag> = new Set(["b", "bdi", "code"]);

/** `name` is a tag, or a tag and its class. */
export function element(name: Tag | `${Tag}.${string}`, ...children: Child[]): Markup {
  const [tag, className] = name.split(".") as [Tag, string?];
  const made = (child: Child): (Markup | string)[] => {
    if (!child) return [];
    if (typeof child === "string") return [visible(child, tag === "pre")];
    return "tag" in child ? [child] : child.flatMap(made);
  };
  return { tag, attributes: className === undefined ? {} : { class: className }, children: made(children) };
}

const directionMark = /[\u{200E}\u{200F}\u{61C}]/gu;
const rightToLeftLetter =
  /(?=\p{L})[\u{590}-\u{8FF}\u{FB1D}-\u{FDFF}\u{FE70}-\u{FEFC}\u{10800}-\u{10FFF}\u{1E800}-\u{1EFFF}]/u;
/** From the first digit of a number to its last. */
const wholeNumber = /\p{Nd}(?:[\p{Nd}.,\u{200C}-\u{200F}\u{61C}]*\p{Nd})?/gu;
const twoNumbers = /\p{Nd}(?![.,]?\p{Nd})[^]*\p{Nd}/u;

/** Only `pre` has several lines. Tabs stay, and so do the joiners that emoji and Persian are written with. */
function visible(text: string, hasLines: boolean): string {
  const lines = withoutReordering(text.toWellFormed().replaceAll("\r\n", "\n"));
  const shown = lines.replaceAll(/[^\t\u{200C}-\u{200F}\u{61C}]+/gu, (run) => withoutControls(run));
  return hasLines ? shown : shown.replaceAll("\n", "\\u000a");
}

/** Marks of direction stay, unless they could swap the digits of a number, or two numbers in a line without right-to-left letters. */
function withoutReordering(text: string): string {
  if (text.search(directionMark) < 0) return text;
  const escaped = (run: string): string => run.replaceAll(directionMark, unicodeEscape);
  return text.replaceAll(/[^\n]+/g, (line) =>
    rightToLeftLetter.test(line)
      ? line.replaceAll(wholeNumber, escaped)
      : line.replaceAll(/\P{L}+/gu, (run) => (twoNumbers.test(run) ? escaped(run) : run)),
  );
}

export function htmlOf(markup: Markup | string): string {
  if (typeof markup === "string") return markup.replaceAll(/[&<>"]/g, (char) => `&#${char.charCodeAt(0)};`);
  const { tag, attributes, children } = markup;
  const pairs = Object.entries(attributes).map(([name, value]) => ` ${name}="${htmlOf(value)}"`);
  // Browsers drop the first line feed of a `pre`.
  const start = `<${tag}${pairs.join("")}>${tag === "pre" ? "\n" : ""}`;
  if (tag === "img") return `${start}\n`;
  return `${start}${children.map(htmlOf).join("")}</${tag}>${inlineTags.has(tag) ? "" : "\n"}`;
}

/** Each line of a `pre` has a bar in front, so that it cannot pass for a line of the program. */
export function plainTextOf(markup: Markup | string): string {
  if (typeof markup === "string") return markup;
  const { tag, children } = markup;
  const text = children.map(plainTextOf).join("");
  if (tag === "pre") return `  | ${text.replaceAll("\n", "\n  | ")}\n`;
  if (tag === "li") return `- ${text}\n`;
  if (tag === "p") return `${text}\n`;
  return tag.startsWith("h") ? `\n${text}\n` : text;
}
