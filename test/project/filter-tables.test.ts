/** The tables of filters agree with what cannot be derived from them: the protos and Python's signatures. */

import { describe, expect, test } from "bun:test";
import { type DescField, type DescMessage, ScalarType } from "@bufbuild/protobuf";
import { projectRoot } from "../../scripts/steps/project.ts";
import { type Filter, type FilterTable, filtersOf } from "../../src/core/filters/filter.ts";
import { countFilters, listFilters, usageFilters } from "../../src/core/filters/tables.ts";
import { ListConversationsRequestSchema } from "../../src/gen/converge/ledger/v1/conversations_pb.ts";
import { GetUsageReportRequestSchema } from "../../src/gen/converge/ledger/v1/usage_pb.ts";

const tables = "src/core/filters/tables.ts";
const asyncClient = "python/src/converge_ledger/_client/async_ledger.py";
const blockingClient = "python/src/converge_ledger/_client/ledger.py";
const read = (path: string): Promise<string> => Bun.file(`${projectRoot}/${path}`).text();

const declarations: Readonly<Record<Filter["kind"], { proto: string; python: string }>> = {
  text: { proto: "string", python: "str | None = None" },
  texts: { proto: "repeated string", python: "str | None = None" },
  repeated: { proto: "repeated string", python: "str | Sequence[str] | None = None" },
  list: { proto: "repeated string", python: "Sequence[str] = ()" },
  flag: { proto: "bool", python: "bool = False" },
  time: { proto: "uint64", python: "PointInTime | None = None" },
};

function differences(wanted: readonly string[], found: readonly string[], place: string): string[] {
  return [
    ...wanted.filter((each) => !found.includes(each)).map((each) => `add "${each}" to ${place}`),
    ...found
      .filter((each) => !wanted.includes(each))
      .map((each) => `add a row to ${tables} for "${each}" of ${place}`),
  ];
}

function protoDifferences(table: FilterTable, request: DescMessage): string[] {
  const wanted = Object.entries(table).flatMap(([key, { kind, field = key }]) =>
    field === false ? [] : `${declarations[kind].proto} ${field.replaceAll(/[A-Z]/g, "_$&").toLowerCase()}`,
  );
  const found = request.fields.filter(({ name }) => !["limit", "page_token"].includes(name));
  return differences(wanted, found.map(declarationOf), `${request.name} in proto/${request.file.name}.proto`);
}

function declarationOf({ fieldKind, scalar, name }: DescField): string {
  const type = scalar === undefined ? fieldKind : ScalarType[scalar].toLowerCase();
  return `${fieldKind === "list" ? "repeated " : ""}${type} ${name}`;
}

function pythonDifferences(table: FilterTable, method: string, source: string): string[] {
  const wanted = filtersOf(table, "python").map(
    ({ name, kind }) => `${name}: ${name === "prefix" ? 'str = ""' : declarations[kind].python}`,
  );
  const signature = new RegExp(String.raw`def ${method}\(\n(.*?)\n    \)`, "s").exec(source)?.[1] ?? "";
  const found = (signature.match(/\w+: .*(?=,$)/gm) ?? []).filter((each) => !/^(?:limit|on_gap):/.test(each));
  return differences(wanted, found, `${method}() in ${asyncClient}`);
}

describe("the protos", () => {
  test("have a field for each filter, and no other", () => {
    expect(protoDifferences(listFilters, ListConversationsRequestSchema)).toEqual([]);
    expect(protoDifferences(usageFilters, GetUsageReportRequestSchema)).toEqual([]);
  });
});

describe.each([
  ["conversations", listFilters],
  ["count_conversations", countFilters],
  ["usage", usageFilters],
] as const)("Python's %s", (method, table) => {
  test("has a parameter for each filter, and no other", async () => {
    expect(pythonDifferences(table, method, await read(asyncClient))).toEqual([]);
  });

  test("has the same signature when it blocks", async () => {
    const derived = new RegExp(String.raw`^    ${method} = _\w+\(AsyncLedger\.${method}\)$`, "m");
    const advice = `derive ${method} in ${blockingClient} from AsyncLedger.${method}`;
    expect(derived.test(await read(blockingClient)), advice).toBe(true);
  });
});

test("the comparisons say what to add", async () => {
  const { agent: _, ...others } = usageFilters;
  const table: FilterTable = { ...others, isLong: { kind: "flag", help: "only long ones" } };
  const request = "GetUsageReportRequest in proto/converge/ledger/v1/usage.proto";
  expect(protoDifferences(table, GetUsageReportRequestSchema)).toEqual([
    `add "bool is_long" to ${request}`,
    `add a row to ${tables} for "string agent" of ${request}`,
  ]);
  expect(pythonDifferences(table, "usage", await read(asyncClient))).toEqual([
    `add "is_long: bool = False" to usage() in ${asyncClient}`,
    `add a row to ${tables} for "agent: str | None = None" of usage() in ${asyncClient}`,
  ]);
});
