import { describe, expect, test } from "bun:test";
import { type DescMessage, fromJson, type JsonObject, type JsonValue, toJson } from "@bufbuild/protobuf";
import * as fc from "fast-check";
import {
  AppendRequestSchema,
  GetRequestSchema,
  Read,
  WatchRequestSchema,
} from "../../../src/gen/converge/context/v1/context_pb.ts";
import { GetTreeHeadRequestSchema } from "../../../src/gen/converge/ledger/v1/integrity_pb.ts";
import { AppendBatchRequestSchema } from "../../../src/gen/converge/ledger/v1/ledger_pb.ts";
import { meantJson } from "../../../src/api/rpc/incoming/json-message.ts";

function meant(value: JsonValue, desc: DescMessage = AppendRequestSchema): JsonValue {
  return meantJson(value, desc).value;
}

describe("meantJson()", () => {
  test.each(["idempotencykey", "IdempotencyKey", "idempotency-key", "IDEMPOTENCY_KEY", "idempotency_key"])(
    "takes %s for idempotencyKey",
    (name) => {
      expect(meant({ [name]: "order-7" })).toEqual({ idempotencyKey: "order-7" });
      expect(meant({ entries: [{ [name]: "order-7" }] }, AppendBatchRequestSchema)).toEqual({
        entries: [{ idempotencyKey: "order-7" }],
      });
    },
  );

  test("takes any case, hyphens and underscores inside a name for what the message has", async () => {
    const { fields } = AppendRequestSchema;
    const misspelled = fc.constantFrom(...fields).chain((field) =>
      fc
        .array(fc.record({ isUpper: fc.boolean(), joint: fc.constantFrom("", "", "-", "_") }), {
          minLength: 40,
        })
        .map((letters) => ({
          field,
          name: Array.from(field.jsonName)
            .map((letter, i) => {
              const { isUpper, joint } = letters[i] ?? { isUpper: false, joint: "" };
              return (i === 0 ? "" : joint) + (isUpper ? letter.toUpperCase() : letter.toLowerCase());
            })
            .join(""),
        })),
    );
    await fc.assert(
      fc.property(misspelled, ({ field, name }) => {
        expect(meantJson({ [name]: null }, AppendRequestSchema)).toEqual({
          value: { [field.jsonName]: null },
          ignored: [],
        });
      }),
    );
  });

  test("tells what it ignores, and leaves the names in metadata alone", () => {
    const metadata = { idempotencykey: "x", Key: "y", __proto__x: "z" };
    const given = { contextId: "c", _key: "of a database", idempotency: "x", metadata };
    expect(meantJson(given, AppendRequestSchema)).toEqual({
      value: { contextId: "c", metadata },
      ignored: ["_key", "idempotency"],
    });
    expect(meantJson({ entries: [{}, { note: "hi" }] }, AppendBatchRequestSchema).ignored).toEqual([
      "entries[1].note",
    ]);
  });

  test("takes the name that a cursor has in another message, unless its own is there", () => {
    for (const name of ["fromSequence", "from_sequence", "after"])
      expect(meant({ [name]: "7" }, GetRequestSchema)).toEqual({ afterSequence: "7" });
    for (const name of ["afterSequence", "AfterSequence", "after"])
      expect(meant({ [name]: "7" }, WatchRequestSchema)).toEqual({ fromSequence: "7" });
    expect(meantJson({ fromSequence: "7", afterSequence: "8" }, GetRequestSchema)).toEqual({
      value: { afterSequence: "8" },
      ignored: ["fromSequence"],
    });
  });

  test("takes the values of an enum without their prefix", () => {
    for (const read of ["READ_ANY", "any", "read-any"])
      expect(fromJson(GetRequestSchema, meant({ read }, GetRequestSchema)).read).toBe(Read.ANY);
    expect(meantJson({ profile: "merkle" }, GetTreeHeadRequestSchema).ignored).toEqual(["profile: merkle"]);
  });

  test.each<[string, JsonObject]>([
    ["two spellings", { idempotencyKey: "a", idempotencykey: "b" }],
    ["both names of protobuf", { idempotencyKey: "a", idempotency_key: "a" }],
  ])("refuses a field that comes in %s", (_, value) => {
    expect(() => meant(value)).toThrow('idempotency_key is given twice, as "idempotencyKey" and');
  });

  test("leaves every message as protobuf writes it what it is", async () => {
    const bytes = fc.uint8Array({ maxLength: 40 }).map((one) => Buffer.from(one).toString("base64"));
    const text = fc.string({ maxLength: 10 });
    const entry = fc.record({
      key: text,
      payload: bytes,
      metadata: fc.dictionary(text, text),
      idempotencyKey: text,
    });
    await fc.assert(
      fc.property(fc.record({ contextId: text, entries: fc.array(entry, { maxLength: 3 }) }), (value) => {
        const before = fromJson(AppendBatchRequestSchema, value as JsonObject);
        const after = fromJson(
          AppendBatchRequestSchema,
          meant(value as JsonObject, AppendBatchRequestSchema),
        );
        expect(toJson(AppendBatchRequestSchema, after)).toEqual(toJson(AppendBatchRequestSchema, before));
      }),
    );
  });
});

describe("meantJson() refuses bytes that are not base64:", () => {
  test("a payload is told how it is to be sent", () => {
    expect(() => meant({ payload: "hello world" })).toThrow(
      expect.objectContaining({
        message:
          'payload "hello world" is not base64, as bytes are in JSON; to send text, send the base64 of its UTF-8 bytes, here "aGVsbG8gd29ybGQ="',
        facts: expect.objectContaining({ reason: "BASE64_INVALID", field: "payload" }),
      }),
    );
    expect(() => meant({ entries: [{}, { payload: { a: 1 } }] }, AppendBatchRequestSchema)).toThrow(
      "entries[1].payload",
    );
  });

  test("others, which may be keys, are not repeated", () => {
    expect(() => meant({ resumeToken: "not a token" }, GetRequestSchema)).toThrow(
      /^resume_token is not base64(?!.*not a token)/,
    );
  });
});
