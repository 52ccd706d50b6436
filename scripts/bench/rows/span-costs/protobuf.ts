import { BinaryWriter, WireType } from "@bufbuild/protobuf/wire";
import type { JsonObject } from "../../../../src/core/json-values.ts";
import { type Field, type Shape, traces } from "../../../../src/api/otel/schema.ts";
import { otlpRequestsOf } from "../../../../test/console/recorded-traces.ts";

/** Returns the export request of stored spans. */
export function protobufRequestOf(spans: JsonObject[]): Uint8Array<ArrayBuffer> {
  return writeMessage(
    new BinaryWriter(),
    traces.request,
    otlpRequestsOf(spans).traces as JsonObject,
  ).finish();
}

function writeMessage(writer: BinaryWriter, shape: Shape, message: JsonObject): BinaryWriter {
  for (const field of shape.fields)
    for (const value of [message[field.name] ?? []].flat()) writeField(writer, field, value);
  return writer;
}

function writeField(writer: BinaryWriter, { number, type }: Field, value: unknown): BinaryWriter {
  if (typeof type !== "string")
    return writeMessage(
      writer.tag(number, WireType.LengthDelimited).fork(),
      type,
      value as JsonObject,
    ).join();
  const text = String(value);
  switch (type) {
    case "text":
      return writer.tag(number, WireType.LengthDelimited).string(text);
    case "id":
      return writer.tag(number, WireType.LengthDelimited).bytes(Uint8Array.fromHex(text));
    case "bytes":
      return writer.tag(number, WireType.LengthDelimited).bytes(Uint8Array.fromBase64(text));
    case "bool":
      return writer.tag(number, WireType.Varint).bool(value === true);
    case "uint32":
    case "enum":
    case "int64":
      return writer.tag(number, WireType.Varint).int64(text);
    case "fixed32":
      return writer.tag(number, WireType.Bit32).fixed32(Number(value));
    case "fixed64":
      return writer.tag(number, WireType.Bit64).fixed64(text);
    case "double":
      return writer.tag(number, WireType.Bit64).double(Number(value));
  }
}
