import { expect, test } from "bun:test";
import type { Message } from "@bufbuild/protobuf";
import { checkJson } from "../../../src/api/rpc/incoming/message-check.ts";
import { EraseRequestSchema } from "../../../src/gen/converge/ledger/v1/erasure_pb.ts";

function erasure(fields: object): Message {
  const json = JSON.stringify({ contextId: "c", fromSequence: 1, ...fields });
  return checkJson(Buffer.from(json), EraseRequestSchema).message;
}

test.each(["to", "dryRun"])("an Erase with the unknown name %s is refused", (name) => {
  expect(() => erasure({ [name]: 1 })).toThrow(`EraseRequest has no field "${name}"`);
});

test("an Erase may spell its names freely", () => {
  expect(erasure({ "to-sequence": 2, reason: null })).toMatchObject({ toSequence: 2n });
});
