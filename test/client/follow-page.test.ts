import { expect, test } from "bun:test";
import { create, fromBinary, type MessageInitShape, toBinary } from "@bufbuild/protobuf";
import { configureTextEncoding, getTextEncoding } from "@bufbuild/protobuf/wire";
import * as fc from "fast-check";
import { parseFollowPage } from "../../src/client/follow-page.ts";
import { createLedgerClient } from "../../src/client/index.ts";
import {
  FollowContextsResponseSchema,
  type FollowEventSchema,
} from "../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { startListeners } from "../support/ledger-listeners.ts";
import { appendMany } from "../support/ledger-world.ts";

type EventInit = MessageInitShape<typeof FollowEventSchema>;

const text = fc.constantFrom("", "a", "café 😀", "x".repeat(200));
const number = fc.bigInt(0n, 2n ** 64n - 1n);
const entry = fc.record(
  {
    id: text,
    key: text,
    payload: fc.uint8Array({ maxLength: 300 }),
    sequence: number,
    appendedAtNs: number,
    lamport: number,
    metadata: fc.dictionary(text, text, { maxKeys: 2 }),
    contentHash: fc.uint8Array({ maxLength: 32 }),
    erased: fc.constant({ by: "operator" }),
  },
  { requiredKeys: [] },
);
const event: fc.Arbitrary<EventInit> = fc.oneof(
  fc.tuple(text, entry, text).map(([contextId, stored, cursor]): EventInit => {
    return { event: { case: "entry", value: { contextId, entry: stored } }, cursor };
  }),
  fc.constant<EventInit>({
    event: { case: "heartbeat", value: {} },
    cursor: "c",
    erased: { contextId: "a" },
  }),
);

function pageOf(events: EventInit[]): Uint8Array {
  return toBinary(FollowContextsResponseSchema, create(FollowContextsResponseSchema, { events }));
}

test("a page is decoded as by the general decoder, also with a field of a later version", async () => {
  const check = fc.property(fc.array(event, { maxLength: 6 }), fc.boolean(), (events, hasUnknown) => {
    const bytes = Uint8Array.of(...pageOf(events), ...(hasUnknown ? [0x78, 1] : []));
    expect(parseFollowPage(bytes)).toStrictEqual(fromBinary(FollowContextsResponseSchema, bytes));
  });
  await fc.assert(check, { numRuns: 200 });
});

test("a page that ends within an event is refused", () => {
  const bytes = pageOf([{ event: { case: "entry", value: { contextId: "a", entry: {} } }, cursor: "c" }]);
  for (let end = 1; end < bytes.length; end += 1)
    expect(() => parseFollowPage(bytes.subarray(0, end))).toThrow();
});

test("a watch of many contexts gets its entries without the general decoder", async () => {
  await using server = await startListeners();
  // The general decoder reads short ASCII texts by itself.
  const key = "café";
  await appendMany(server.ledger, "c", 200, key);
  const client = createLedgerClient({ url: `http://127.0.0.1:${server.httpPort}` });
  const encoding = getTextEncoding();
  const decodedTexts: string[] = [];
  using stack = new DisposableStack();
  stack.defer(() => configureTextEncoding(encoding));
  configureTextEncoding({
    ...encoding,
    decodeUtf8(...text) {
      decodedTexts.push(encoding.decodeUtf8(...text));
      return encoding.decodeUtf8(...text);
    },
  });
  const keys: string[] = [];
  for await (const item of client.watchAll({ prefix: "c" })) {
    if (item.kind !== "entry") break;
    expect(item.entry.payload.constructor).toBe(Uint8Array);
    keys.push(item.entry.key);
  }
  expect(keys).toEqual(Array.from({ length: 200 }, () => key));
  expect(decodedTexts).not.toContain(key);
});
