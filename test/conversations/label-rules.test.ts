/** Which metadata becomes labels, and their limits. */

import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { splitLabel, valuesOfLabel } from "../../src/core/labels.ts";
import { limits } from "../../src/core/limits.ts";
import { joinedLabels } from "../../src/core/label-list.ts";
import { MetadataLabels } from "../../src/core/metadata-labels.ts";
import { anyCodePoint } from "../support/any-code-point.ts";

function labelsOfMetadata(metadata: Record<string, unknown>): readonly string[] | undefined {
  const labels = new MetadataLabels();
  labels.addMembers(metadata);
  return labels.labels();
}

const numbered = (count: number, keyOf: (nth: number) => string) =>
  Object.fromEntries(Array.from({ length: count }, (_, nth) => [keyOf(nth), nth]));

test.each([
  ...[
    "user_id",
    "userId",
    "user.id",
    "end_user_id",
    "session_id",
    "sessionID",
    "thread_id",
    "chatId",
    "email",
  ],
  ...[
    "api_key",
    "OPENAI_API_KEY",
    "apiKey",
    "token",
    "accessToken",
    "Authorization",
    "db_password",
    "client-secret",
  ],
  ...["haystack.component.name", "haystack.agent.step"],
  ...["langgraph_node", "ls_provider", "checkpoint_ns", "__pregel_task_id", "run_id", "temperature"],
])("the key %s gives no label", (key) => {
  expect(labelsOfMetadata({ [key]: "x" })).toBeUndefined();
});

test.each([
  "tenant_id",
  "user_tier",
  "author",
  "keyword",
  "feature",
  "version",
  "source",
  "tokenizer",
  "constructor",
])("the key %s gives a label", (key) => expect(labelsOfMetadata({ [key]: "x" })).toEqual([`${key}=x`]));

test.each([
  `sk-${"a".repeat(20)}`,
  `Bearer ${"a".repeat(20)}`,
  "postgres://app:pw@db/shop",
  '{"a":1}',
  "",
  " ",
  null,
  [[1]],
  {},
])("the value %j gives no label", (value) => expect(labelsOfMetadata({ plan: value })).toBeUndefined());

test("a name or a value beyond its limit is left out and reported, never cut", () => {
  const [name, value] = ["n".repeat(limits.labelNameLengthMax), "v".repeat(limits.labelValueLengthMax)];
  expect(labelsOfMetadata({ [name]: value })).toEqual([`${name}=${value}`]);
  expect(labelsOfMetadata({ [`${name}n`]: "x", note: `${value}v`, lines: "a\nb" })).toEqual([
    "left-out=(unusable name)",
    "left-out=lines",
    "left-out=note",
  ]);
});

test("of too many labels the built-in ones stay", () => {
  const labels = labelsOfMetadata({ ...numbered(500, (nth) => `a${nth}`), release: "1", tags: ["x", "y"] });
  expect(labels).toHaveLength(limits.turnLabelsMax);
  expect(labels?.slice(-4)).toEqual(["left-out=(too many)", "release=1", "tag=x", "tag=y"]);
});

test("a key with a value for each span displaces no other key", () => {
  const ofSpans = Array.from({ length: 100 }, (_, nth) => labelsOfMetadata({ attempt: nth }));
  expect(valuesOfLabel(joinedLabels([...ofSpans, ["zone=eu"]]), "zone")).toEqual(["eu"]);
});

test("any metadata gives sorted labels within the limits", async () => {
  const text = fc.oneof(
    fc.string({ unit: anyCodePoint, maxLength: 140 }),
    fc.string(),
    fc.constantFrom("env", "tags", "release"),
  );
  const metadata = fc.dictionary(text, fc.oneof(text, fc.array(text), fc.jsonValue()), {
    maxKeys: 60,
    size: "max",
  });
  await fc.assert(
    fc.property(fc.array(metadata, { maxLength: 3 }), (all) => {
      const labels = joinedLabels(all.map((each) => labelsOfMetadata(each))) ?? [];
      expect(labels).toEqual([...new Set(labels)].sort());
      expect(labels.length).toBeLessThanOrEqual(limits.turnLabelsMax);
      expect(valuesOfLabel(labels, "release").length).toBeLessThanOrEqual(1);
      const isValid = ({ name, value }: { name: string; value: string }): boolean =>
        name !== "" &&
        value !== "" &&
        name.length <= limits.labelNameLengthMax &&
        value.length <= limits.labelValueLengthMax;
      expect(labels.map(splitLabel).every(isValid)).toBe(true);
    }),
    { numRuns: 40 },
  );
});
