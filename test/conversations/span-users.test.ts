import { expect, test } from "bun:test";
import { userOf } from "../../src/readers/formats/otel/span.ts";
import { recordIn } from "../../src/readers/formats/otel/telemetry-record.ts";
import type { JsonObject } from "../../src/core/json-values.ts";

test.each<[JsonObject, string | undefined]>([
  [{ metadata: '{"thread_id": "t", "user_id": "u-7"}' }, "u-7"],
  [{ metadata: '{"userId": 1152921504606846977}' }, "1152921504606846977"],
  [{ metadata: '{"user_id": "u-7"}', "user.id": "u-8" }, "u-8"],
  [{ metadata: '{"user_id": null, "order": {"user_id": 7}}' }, undefined],
  [{ metadata: '{"user_id": "u-' }, undefined],
  [{ "langsmith.metadata.userId": 7 }, "7"],
  [{ "langfuse.observation.metadata": '{"langfuse_user_id": "u-7"}' }, "u-7"],
])("the metadata of a run in %j names the user %p", (attributes, user) => {
  expect(userOf({ record: {}, attributes, resourceAttributes: {} })).toBe(user);
});

test.each([
  ["langtrace_python_sdk.instrumentation.openai.instrumentation", "u-7"],
  ["shop", undefined],
])("a plain user_id in the scope %s names the user %p", (name, user) => {
  const span = recordIn({ resource: {}, scope: { name }, attributes: { user_id: "u-7" } });
  expect(userOf(span ?? expect.unreachable())).toBe(user);
});
