import { expect, test } from "bun:test";
import { reasons } from "../../src/core/reasons.ts";
import { readSources } from "../support/source-files.ts";

test("every reason of the table is used", async () => {
  const sources = await readSources("src");
  const text = sources.map((file) => file.text).join("\n");
  const all = Object.values(reasons).flatMap((table) => Object.keys(table));
  expect(all.filter((reason) => !text.includes(`"${reason}"`))).toEqual([]);
});
