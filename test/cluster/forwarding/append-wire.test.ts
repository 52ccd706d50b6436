import { expect, test } from "bun:test";
import { decodeAppendAnswer, encodeSimpleAppend } from "../../../src/cluster/forwarding/append-wire.ts";
import { plain } from "../../../src/cluster/forwarding/call-codecs.ts";
import { forwardedAppend } from "../../../src/cluster/forwarding/calls.ts";
import { AppendRequestSchema } from "../../../src/gen/converge/context/v1/context_pb.ts";
import { AppendAnswerSchema } from "../../../src/gen/converge/peer/v1/forward_pb.ts";

test.each([
  { size: 0, key: "", idempotencyKey: "", minCopies: 0, salt: false, metadata: {} },
  { size: 300, key: "größe", idempotencyKey: "once", minCopies: 0, salt: true, metadata: { a: "", b: "🙂" } },
  { size: 70_000, key: "k", idempotencyKey: "", minCopies: 3, salt: false, metadata: { a: "1" } },
])("a forwarded append of $size bytes is an AppendRequest", ({ size, minCopies, salt, ...rest }) => {
  const fields = { ...rest, payload: new Uint8Array(size).fill(7) };
  const terms = { contextId: "chats/ü", minCopies, salt };
  const given = { ...fields, metadata: Object.entries(fields.metadata), receivedLamport: 0n };
  const body = encodeSimpleAppend({ ...terms, given }) ?? expect.unreachable();
  const generated = plain(AppendRequestSchema);
  const expected = generated.encode({ ...terms, ...fields });
  expect(generated.decode(body)).toEqual(generated.decode(expected));
  expect(forwardedAppend.question.decode(body)).toEqual(forwardedAppend.question.decode(expected));
});

test.each([
  { duplicate: false, durability: undefined },
  { duplicate: true, durability: { copies: 2, holders: 3 } },
])("an AppendAnswer is read with %o", (fields) => {
  const answer = { ...fields, entry: Uint8Array.of(1, 2, 3) };
  expect(decodeAppendAnswer(plain(AppendAnswerSchema).encode(answer))).toEqual(answer);
});
