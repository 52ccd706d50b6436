import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { withShippedLinks } from "../../scripts/release/shipped-links.ts";
import { relativeLinks } from "./relative-links.ts";

const paths = ["README.md", "docs/a.md", "examples/python/a.py"];
const sourceUrl = "https://example.org/blob/v1.2.3";

const kept = [
  "[a](a.md#heading)",
  "[a](../README.md)",
  "[a](../examples/)",
  "[a](#heading)",
  "[a](https://example.org/src)",
  "`list[int](../src/a.ts)`",
  "\n```python\nlist[int](../src/a.ts)\n```\n",
];
const rewritten = [
  [
    "[cases](../test/a.json)",
    "cases (`test/a.json` in the source code)",
    `[cases](${sourceUrl}/test/a.json)`,
  ],
  [
    "[`src/a.ts`](../src/a.ts#L3)",
    "`src/a.ts` (in the source code)",
    `[\`src/a.ts\`](${sourceUrl}/src/a.ts#L3)`,
  ],
  [
    "[two\nlines](../example)",
    "two\nlines (`example` in the source code)",
    `[two\nlines](${sourceUrl}/example)`,
  ],
  [
    "![chart](../test/a.png)",
    "chart (`test/a.png` in the source code)",
    `![chart](${sourceUrl}/test/a.png?raw=true)`,
  ],
] as const;

test.each(kept)("%j stays as it is", (text) => {
  expect(withShippedLinks(text, "docs/a.md", { paths, sourceUrl })).toBe(text);
});

test.each(rewritten)("%j becomes text, or a link into the repository", (text, asText, asLink) => {
  expect(withShippedLinks(text, "docs/a.md", { paths, sourceUrl: undefined })).toBe(asText);
  expect(withShippedLinks(text, "docs/a.md", { paths, sourceUrl })).toBe(asLink);
});

test("in any mixture, a Markdown parser finds all links to shipped files and no other", async () => {
  const pieces = [...kept, ...rewritten.map(([text]) => text), "words", "\n\n", "[1]", "(aside)", "`code`"];
  await fc.assert(
    fc.property(fc.array(fc.constantFrom(...pieces)), (chosen) => {
      const page = chosen.join(" ");
      const shipped = relativeLinks(page).filter((link) => /\.md$|examples\/$/.test(link));
      expect(relativeLinks(withShippedLinks(page, "docs/a.md", { paths, sourceUrl: undefined }))).toEqual(
        shipped,
      );
    }),
    { seed: 37, numRuns: 200 },
  );
});
