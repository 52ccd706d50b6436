/** Whatever comes as OTLP is decoded to entries in JSON, or refused. */

import { expect, test } from "bun:test";
import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import * as fc from "fast-check";
import { LedgerError } from "../../src/core/errors.ts";
import { isJsonText } from "../../src/core/readable-payload.ts";
import { boundsOf } from "../../src/api/otel/bounds.ts";
import { fromJson } from "../../src/api/otel/from-json.ts";
import { fromProtobuf } from "../../src/api/otel/from-protobuf.ts";
import { layOut } from "../../src/api/otel/layout.ts";
import type { Steps } from "../../src/api/otel/message.ts";
import { Outcome } from "../../src/api/otel/outcome.ts";
import { logs } from "../../src/api/otel/schema.ts";
import { sized } from "../support/sized.ts";

const { storedBytesMax } = boundsOf(1);

function resultOf<T>(steps: Steps<T>): T {
  for (let step = steps.next(); ; step = steps.next()) if (step.done) return step.value;
}

/** Undefined if the request is refused. */
function payloads(decode: typeof fromJson, bytes: Uint8Array): string[] | undefined {
  try {
    const message = resultOf(decode(bytes, logs.request, storedBytesMax));
    const destinations = resultOf(layOut(message, logs, "p/", new Outcome(), storedBytesMax));
    return destinations.flatMap(({ items }) => items.map(({ payload }) => Buffer.from(payload).toString()));
  } catch (error) {
    if (error instanceof LedgerError) return undefined;
    throw error;
  }
}

function asJson(time: bigint, value: bigint): Uint8Array {
  const record = `{"new":[{}],"attributes":[{"value":{"intValue":${value}},"key":"__proto__"}],\r\n"time_unix_nano":${time},"flags":null,"body":{"bytesValue":"-w"},"severityNumber":"SEVERITY_NUMBER_INFO"}`;
  return Buffer.from(`\ufeff{"resourceLogs":[{"scopeLogs":[{"logRecords":[${record}]}]}]}`);
}

function asProtobuf(time: bigint, value: bigint): Uint8Array {
  const { Varint, Bit64, LengthDelimited: Sized, StartGroup, EndGroup } = WireType;
  const writer = new BinaryWriter().tag(1, Sized).fork().tag(2, Sized).fork().tag(2, Sized).fork();
  writer
    .tag(1, Bit64)
    .fixed64(time)
    .tag(2, Varint)
    .int32(9)
    .tag(99, StartGroup)
    .tag(2, Varint)
    .int32(1)
    .tag(99, EndGroup);
  writer.tag(5, Sized).fork().tag(7, Sized).bytes(Uint8Array.of(0xfb)).join();
  writer
    .tag(6, Sized)
    .fork()
    .tag(1, Sized)
    .string("__proto__")
    .tag(2, Sized)
    .fork()
    .tag(3, Varint)
    .int64(value)
    .join()
    .join();
  return writer.join().join().join().finish();
}

const edits = fc.array(fc.tuple(fc.nat(), fc.nat(255)), { maxLength: 3 });
function edited(bytes: Uint8Array, changes: readonly (readonly [number, number])[]): Buffer {
  const copy = Buffer.from(bytes);
  for (const [at, byte] of changes) copy[at % copy.length] = byte;
  return copy;
}

test("numbers of 64 bits keep their digits, and unknown fields are ignored", async () => {
  await fc.assert(
    fc.property(fc.bigInt(1n, 2n ** 64n - 1n), fc.bigInt(-(2n ** 63n), 2n ** 63n - 1n), (time, value) => {
      const written = Number.isSafeInteger(Number(value)) ? value : `"${value}"`;
      const expected = `{"body":"+w==","attributes":{"__proto__":${written}},"severityNumber":9,"timeUnixNano":"${time}","resource":{},"scope":{}}`;
      expect(payloads(fromJson, asJson(time, value))).toEqual([expected]);
      expect(payloads(fromProtobuf, asProtobuf(time, value))).toEqual([expected]);
    }),
  );
});

test.each([
  ["JSON", fromJson, asJson],
  ["protobuf", fromProtobuf, asProtobuf],
] as const)("damaged %s gives JSON or a refusal", async (_, decode, encode) => {
  const bodies = fc.oneof(
    fc.uint8Array(),
    edits.map((changes) => edited(encode(7n, -7n), changes)),
  );
  await fc.assert(
    fc.property(bodies, (body) => {
      expect(payloads(decode, body)?.filter((text) => !isJsonText(text)) ?? []).toEqual([]);
    }),
    { numRuns: sized(1500, 4000) },
  );
});

test("the reader accepts what JSON.parse accepts", async () => {
  await fc.assert(
    fc.property(fc.json({ maxDepth: 3 }), edits, (json, changes) => {
      const text = `{"unknown":${edited(Buffer.from(json), changes).toString()}}`;
      expect(payloads(fromJson, Buffer.from(text)) !== undefined).toBe(isJsonText(text));
    }),
    { numRuns: sized(1000, 3000) },
  );
});

test("a string ends at the first quote that no backslash escapes", async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom("\\", '"', "a"), minLength: 1 }), (eventName) => {
      const request = { resourceLogs: [{ scopeLogs: [{ logRecords: [{ eventName }] }] }] };
      const stored = JSON.stringify({ eventName, resource: {}, scope: {} });
      expect(payloads(fromJson, Buffer.from(JSON.stringify(request)))).toEqual([stored]);
    }),
  );
});

test("decoding pauses, also within one unknown value", () => {
  expect(
    [...fromJson(Buffer.from(`{"x":[${"0,".repeat(50_000)}0]}`), logs.request, storedBytesMax)].length,
  ).toBeGreaterThan(10);
  expect([...fromProtobuf(Buffer.alloc(100_000, 0x78), logs.request, storedBytesMax)].length).toBeGreaterThan(
    10,
  );
});
