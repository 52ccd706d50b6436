import { expect, test } from "bun:test";
import * as fc from "fast-check";
import { rowGroupsOf } from "../../../src/cli/import/telemetry/langfuse-rows.ts";
import { resourceSpansOf } from "../../../src/cli/import/telemetry/langfuse-spans.ts";
import { openWebUiChatOf } from "../../../src/readers/formats/plain/open-webui-import.ts";
import { openWebUiMessageOf } from "../../../src/readers/formats/plain/open-webui.ts";
import { Fields } from "../../../src/readers/formats/record-fields.ts";
import { testSeed } from "../../support/test-seed.ts";

const settings = { seed: testSeed(64), numRuns: 100 };
const value = fc.jsonValue({ maxDepth: 2 });

test("an observation of Langfuse is the same span whether or not its fields are encoded as JSON", async () => {
  const object = fc.dictionary(fc.constantFrom("input", "total", "attributes", "scope.name"), value);
  const fixed = { id: "o", traceId: "t", type: "SPAN", startTime: "2026-01-01T00:00:00Z" };
  const spansOf = (row: object): object[] => rowGroupsOf(JSON.stringify(row))?.flatMap(resourceSpansOf) ?? [];
  const fields = fc.record({ input: object, metadata: object, usageDetails: object, costDetails: object });
  await fc.assert(
    fc.property(fields, (some) => {
      const row = { ...fixed, ...some };
      const cells = Object.entries(row).map(([name, each]) => [name, JSON.stringify(each)] as const);
      expect(spansOf(row)).toHaveLength(1);
      expect(spansOf(Object.fromEntries(cells))).toEqual(spansOf(row));
    }),
    settings,
  );
});

test("each message of Open WebUI is stored once and can be read, whatever its parent and fields are", async () => {
  const id = fc.constantFrom("a", "b", "c", "d");
  const node = fc.record({
    parentId: id,
    timestamp: value,
    content: value,
    output: value,
    files: value,
    error: value,
  });
  await fc.assert(
    fc.property(fc.dictionary(id, node), id, (messages, currentId) => {
      const chat = openWebUiChatOf(
        new Fields(JSON.stringify({ chat: { history: { messages, currentId } } })),
      );
      expect(chat?.messages.map(({ metadata }) => metadata["id"] ?? "").toSorted()).toEqual(
        Object.keys(messages).toSorted(),
      );
      for (const each of Object.values(messages))
        expect(() => openWebUiMessageOf({ ...each, role: "assistant", childrenIds: [] })).not.toThrow();
    }),
    settings,
  );
});
