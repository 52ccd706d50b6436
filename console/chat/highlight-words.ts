import { visitWords } from "../../src/indexes/search/text/words.ts";
import { termsOf } from "../context/place.ts";

const rangesMax = 200;

/** Paints the words of a search in a message, without changing its elements. Returns a function that undoes it. */
export function highlightWords(message: Element | null | undefined, words: string): (() => void) | undefined {
  const terms = termsOf(words);
  const parts = message?.querySelector(".message-parts");
  if (!parts || terms.size === 0 || !("highlights" in CSS)) return undefined;
  const ranges: StaticRange[] = [];
  const texts = document.createTreeWalker(parts, NodeFilter.SHOW_TEXT);
  while (texts.nextNode()) {
    const node = texts.currentNode;
    visitWords(node.textContent ?? "", (word, startOffset, endOffset) => {
      if (ranges.length < rangesMax && word.terms.some((term) => terms.has(term)))
        ranges.push(new StaticRange({ startContainer: node, startOffset, endContainer: node, endOffset }));
    });
  }
  CSS.highlights.set("found", new Highlight(...ranges));
  return () => CSS.highlights.delete("found");
}
