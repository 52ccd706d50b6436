import { WireReader } from "../../core/wire-reader.ts";
import { finished, malformed, type Message, put, type Steps, storedNumber, Tally } from "./message.ts";
import { anyValue, type Field, type Scalar, type Shape } from "./schema.ts";

const [varint, eightBytes, withLength, groupStart, groupEnd, fourBytes] = [0, 1, 2, 3, 4, 5];
const wireTypes: Readonly<Record<Scalar, number>> = {
  text: withLength,
  id: withLength,
  bytes: withLength,
  bool: varint,
  uint32: varint,
  enum: varint,
  int64: varint,
  fixed32: fourBytes,
  fixed64: eightBytes,
  double: eightBytes,
};

/** Repairs invalid UTF-8: a line that was cut within a character must not cost its batch. */
const decoder = new TextDecoder("utf-8", { ignoreBOM: true });

/** Decodes a request in protobuf. Throws LedgerError. */
export function* fromProtobuf(bytes: Uint8Array, shape: Shape, storedBytesMax: number): Steps<Message> {
  try {
    return (yield* readMessage(new WireReader(bytes), shape, {}, new Tally(storedBytesMax), 1)) as Message;
  } catch (error) {
    throw error instanceof RangeError
      ? malformed(`the body is not OTLP in protobuf: ${error.message}`)
      : error;
  }
}

function* readMessage(
  reader: WireReader,
  shape: Shape,
  message: Message,
  tally: Tally,
  depth: number,
): Steps<unknown> {
  /** OTLP has no groups, so all that is in one is unknown. */
  const groups: number[] = [];
  while (!reader.done) {
    const tag = reader.uint();
    const number = Math.floor(tag / 8);
    const wireType = tag % 8;
    if (number === 0 || wireType > fourBytes) throw new RangeError(`${tag} is not the tag of a field`);
    const field = groups.length === 0 ? shape.find.get(number) : undefined;
    if (tally.count(depth + groups.length, field?.type)) yield tally.pause();
    if (field === undefined) {
      if (wireType === groupStart) groups.push(number);
      if (wireType === groupEnd && groups.pop() !== number) throw new RangeError("a group has no start");
      reader.skip(wireType);
      continue;
    }
    const { type } = field;
    if (wireType !== (typeof type === "string" ? wireTypes[type] : withLength))
      throw new RangeError(`${field.name} has the wire type ${wireType}`);
    const value =
      typeof type === "string"
        ? tally.scalar(readScalar(reader, type))
        : yield* readMessage(reader.message(), type, earlier(message, field), tally, depth + 1);
    put(shape, message, field, value);
  }
  if (groups.length > 0) throw new RangeError("a group has no end");
  return finished(shape, message);
}

/** A message that comes twice is merged. */
function earlier(message: Message, { name, type, isRepeated }: Field): Message {
  return isRepeated || type === anyValue ? {} : ((message[name] ?? {}) as Message);
}

function readScalar(reader: WireReader, type: Scalar): unknown {
  switch (type) {
    case "text":
      return decoder.decode(reader.bytes());
    case "id":
      return reader.bytes().toHex();
    case "bytes":
      return reader.bytes().toBase64();
    case "bool":
      return reader.uint64() !== 0n;
    case "uint32":
      return Number(BigInt.asUintN(32, reader.uint64()));
    case "enum":
      return Number(BigInt.asIntN(32, reader.uint64()));
    case "int64":
      return storedNumber(BigInt.asIntN(64, reader.uint64()));
    case "fixed32":
      return viewOf(reader.take(4)).getUint32(0, true);
    case "fixed64":
      return String(viewOf(reader.take(8)).getBigUint64(0, true));
    case "double":
      return storedNumber(viewOf(reader.take(8)).getFloat64(0, true));
  }
}

function viewOf({ buffer, byteOffset, length }: Uint8Array): DataView {
  return new DataView(buffer, byteOffset, length);
}
