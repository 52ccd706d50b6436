import { Code, ConnectError } from "@connectrpc/connect";
import { expect, mock, test } from "bun:test";
import { ContextIndexes } from "../../../src/cli/import/context-index.ts";
import { RecordWriter } from "../../../src/cli/import/record-writer.ts";
import { RedactingAppender } from "../../../src/cli/import/secrets/redacting-appender.ts";

test("a token that may only append imports by place, with a notice", async () => {
  const deny = (): never => {
    throw new ConnectError("no right to read", Code.PermissionDenied);
  };
  const putBatch = mock(async (_context: string, _values: Iterable<object>) => []);
  const writer = new RecordWriter(
    new RedactingAppender({ putBatch }, false),
    new ContextIndexes({ get: deny, read: deny }),
  );
  const value = { key: "k", payload: Buffer.from("{}"), metadata: { id: "a" }, idempotencyKey: "import:s:1" };
  await writer.write("c", [{ ...value, contextId: "c", kind: "record" }], new AbortController().signal);
  expect(putBatch.mock.calls[0]?.[1]).toEqual([value]);
  expect([...writer.notices.keys()]).toEqual(["unread"]);
});
