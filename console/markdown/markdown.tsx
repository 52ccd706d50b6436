/**
 * Stored Markdown as elements. The parser is loaded when the first text needs it.
 *
 * @module
 */

import { signal } from "@preact/signals";
import type { ComponentChildren, JSX } from "preact";
import { useMemo } from "preact/hooks";
import { PlainText } from "../payload/bounded.tsx";
import { shortened } from "../../src/core/json-view.ts";
import { Text } from "../shell/parts.tsx";
import type { Link, Node, treeOf } from "./tree.ts";

const lengthMax = 30_000;
const marks = /[*_`#>[|~]|^ {0,3}(?:[-+=]|\d{1,9}[.)] )/m;
const parse = signal<typeof treeOf | undefined>(undefined);

/** Tells if a text may look different as Markdown. */
export function hasMarkdown(text: string): boolean {
  return text.length <= lengthMax && marks.test(text);
}

export async function loadParser(): Promise<void> {
  parse.value = (await import("./tree.ts")).treeOf;
}

export function Markdown({ of }: { readonly of: string }): JSX.Element {
  const parser = parse.value;
  return useMemo(() => {
    const isMarked = hasMarkdown(of);
    // Without the parser, the text stays as it is written.
    if (isMarked && !parser) loadParser().catch(() => {});
    const tree = isMarked ? parser?.(of) : undefined;
    if (tree?.length) return <div class="markdown">{tree.map(element)}</div>;
    const isTooLarge = of.length > lengthMax || (isMarked && parser && !tree);
    return (
      <>
        {isTooLarge && <p class="remark">Shown as it is written: too long or too deeply nested to format.</p>}
        <PlainText of={of} />
      </>
    );
  }, [of, parser]);
}

function element(node: Node): ComponentChildren {
  if (typeof node === "string") return node && <Text of={node} />;
  if (node.tag === "a") return link(node);
  const { tag: Tag, start, align } = node;
  if (Tag === "br" || Tag === "hr") return <Tag />;
  const children = node.children.map(element);
  // A stored heading is no part of the outline of the page.
  if (Tag === "heading") return <p class="title">{children}</p>;
  if (Tag === "ol") {
    const isWide = (start ?? 1) + children.length > 100;
    return (
      <ol start={start} class={isWide ? "long-numbers" : undefined}>
        {children}
      </ol>
    );
  }
  if (Tag === "table") return <table tabIndex={0}>{children}</table>;
  return <Tag class={align}>{children}</Tag>;
}

function link({ target, children }: Link): JSX.Element {
  const [label] = children;
  const isTarget =
    children.length === 1 &&
    typeof label === "string" &&
    [label, `${label}/`, `mailto:${label}`].includes(target);
  return (
    <a href={target} target="_blank" rel="noopener noreferrer nofollow">
      {children.map(element)}
      {!isTarget && (
        <span class="target">
          {" "}
          (<Text of={shownTarget(target)} />)
        </span>
      )}
    </a>
  );
}

/** The host is always shown whole, because its end says whose it is. */
function shownTarget(target: string): string {
  const { origin } = new URL(target);
  return target.startsWith(origin) ? origin + shortened(target.slice(origin.length)) : shortened(target);
}
