import { describe, expect, test } from "bun:test";
import { emptyFilterOf, type FilterTable, filtersOf, type Interface } from "../../src/core/filters/filter.ts";
import { requestOf } from "../../src/core/filters/request.ts";
import { listFilters, usageFilters } from "../../src/core/filters/tables.ts";

const table = {
  title: { kind: "text", help: "a title" },
  madeAt: { kind: "time", field: "madeAtNs", help: "a time", http: { before: "title" } },
  tag: { kind: "texts", field: "tags", help: "a tag", mcp: { help: "A tag." } },
  whole: { kind: "flag", help: "whole ones", only: ["javascript"], default: true },
  near: { kind: "text", field: false, help: "a place", only: ["command"] },
} as const satisfies FilterTable;

test("each interface has its own filters, names, order and help", () => {
  const namesIn = (where: Interface): string[] => filtersOf(table, where).map(({ name }) => name);
  expect(namesIn("command")).toEqual(["title", "made-at", "tag", "near"]);
  expect(namesIn("http")).toEqual(["made_at", "title", "tag"]);
  expect(namesIn("javascript")).toEqual(["title", "madeAt", "tag", "whole"]);
  expect(filtersOf(table, "mcp").map(({ help }) => help)).toEqual(["a title", "a time", "A tag."]);
});

test("a request has every field, also of filters that are not given", () => {
  expect(requestOf(table, {})).toEqual({ title: "", madeAtNs: 0n, tags: [], whole: true });
  expect(requestOf(table, { title: "a", madeAt: 5n, tag: "b", whole: false, near: "c" })).toEqual({
    title: "a",
    madeAtNs: 5n,
    tags: ["b"],
    whole: false,
  });
});

describe.each([
  ["list", listFilters],
  ["usage", usageFilters],
] as [string, FilterTable][])("the table of the %s", (_, filters) => {
  test.each(["command", "http", "mcp"] as const)("loses no filter of %s by a wrong place", (where) => {
    const keys = Object.keys(filters).filter((key) => filters[key]?.only?.includes(where) ?? true);
    expect(filtersOf(filters, where).map(({ key }) => key)).toEqual(expect.arrayContaining(keys));
  });
});

test.each([
  ["command", "user feedback agent tool model error text changed-file project", "user agent"],
  ["http", "user during", "during user agent"],
  ["javascript", "user during", "during user agent"],
] as const)(
  "%s refuses the empty filters that it refused in 0.5.0, and no other of those",
  (where, ofList, ofUsage) => {
    const released =
      "prefix user source during timeZone feedback agent tool model error text changedFile project";
    const refusedOf = (filters: FilterTable): string[] =>
      released
        .split(" ")
        .flatMap(
          (empty) => emptyFilterOf(filters, where, ({ key }) => (key === empty ? "" : "x"))?.name ?? [],
        );
    expect([listFilters, usageFilters].map((filters) => refusedOf(filters).toSorted())).toEqual(
      [ofList, ofUsage].map((each) => each.split(" ").toSorted()),
    );
  },
);
