import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { type Node, treeOf } from "../../console/markdown/tree.ts";

const flat = (nodes: readonly Node[]): Node[] =>
  nodes.flatMap((node) => (typeof node === "string" ? node : [node, ...flat(node.children)]));
const textOf = (source: string): string =>
  flat(treeOf(source) ?? [])
    .filter((node) => typeof node === "string")
    .join("");
const targetsOf = (source: string): string[] =>
  flat(treeOf(source) ?? []).flatMap((node) =>
    typeof node !== "string" && node.tag === "a" ? node.target : [],
  );

test.each([
  "[x](javascript:alert(1))",
  "[x](data:text/html,a)",
  "![x](data:image/png;base64,AAAA)",
  "[x](/console/)",
  "[x](//other.example)",
  "[x](https://bank.example@other.example)",
  "<file:///a>",
  "<b onclick=a>x</b><!-- hidden -->",
  `[x](https://a.example/${"a".repeat(2000)})`,
])("%.60s stays as it is written", (source) => {
  expect([textOf(source), targetsOf(source)]).toEqual([source, []]);
});

test("a target is the address that the browser will open", () => {
  expect(targetsOf("[a](HTTP://Bücher.example) <ann@a.example> [b]\n\n[b]: https://a.example/b")).toEqual([
    "http://xn--bcher-kva.example/",
    "mailto:ann@a.example",
    "https://a.example/b",
  ]);
});

test("a text is formatted whole or not at all", () => {
  for (let depth = 1; depth < 40; depth += 1)
    for (const source of [`${"> ".repeat(depth)}end`, `${"- ".repeat(depth)}end`])
      if (treeOf(source)) expect(textOf(source)).toBe("end");
  expect(treeOf(`${"**".repeat(5000)}a${"**".repeat(5000)}`)).toBeUndefined();
  expect(treeOf(`${"**".repeat(30)}a${"**".repeat(30)}`)).toBeUndefined();
  expect(treeOf(`${"|a".repeat(100)}\n${"|-".repeat(100)}\n${"b\n".repeat(100)}`)).toBeUndefined();
});

test("any mix of marks gives only links of the allowed kinds", async () => {
  const marks =
    "[a]( ) ![ ] < > * ** ` ``` \n | - # 1. \\ &#106; javascript: https://a.example mailto:a data:";
  const source = fc.string({ unit: fc.constantFrom(...marks.split(" "), " "), maxLength: 30, size: "max" });
  await fc.assert(
    fc.property(source, (text) => targetsOf(text).every((target) => /^(https?|mailto):/.test(target))),
    { seed: 1, numRuns: 500 },
  );
});
