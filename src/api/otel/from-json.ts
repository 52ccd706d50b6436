import { plainBase64 } from "../../core/base64.ts";
import { quote } from "../../core/errors.ts";
import { JsonReader } from "./json-reader.ts";
import { finished, malformed, type Message, put, type Steps, storedNumber, Tally } from "./message.ts";
import { enumNumbers, type Scalar, type Shape } from "./schema.ts";

/** Decodes a request in JSON. Throws LedgerError. */
export function* fromJson(bytes: Uint8Array, shape: Shape, storedBytesMax: number): Steps<Message> {
  if (bytes.subarray(0, 4).includes(0) && bytes.subarray(0, 4).includes(0x7b))
    throw malformed("the body is UTF-16, but JSON must be UTF-8");
  const reader = new JsonReader(new TextDecoder().decode(bytes));
  const message = yield* readMessage(reader, shape, new Tally(storedBytesMax), 1);
  if (reader.peek() !== undefined) throw reader.expected("the end");
  return message as Message;
}

function* readMessage(reader: JsonReader, shape: Shape, tally: Tally, depth: number): Steps<unknown> {
  const message: Message = {};
  for (let more = reader.open("{", "}"); more; more = reader.more("}")) {
    const field = shape.find.get(reader.name());
    if (field === undefined) yield* skip(reader, tally, depth);
    else if (reader.take("null") || (field.isRepeated && !reader.open("[", "]"))) {
      if (tally.count(depth, undefined)) yield tally.pause();
    } else
      do {
        const { name, type } = field;
        if (tally.count(depth, type)) yield tally.pause();
        const value =
          typeof type === "string"
            ? tally.scalar(readScalar(reader, name, type))
            : yield* readMessage(reader, type, tally, depth + 1);
        put(shape, message, field, value);
      } while (field.isRepeated && reader.more("]"));
  }
  return finished(shape, message);
}

function* skip(reader: JsonReader, tally: Tally, depth: number): Steps<void> {
  if (tally.count(depth, undefined)) yield tally.pause();
  const start = reader.peek();
  if (start === "{" || start === "[") {
    const end = start === "{" ? "}" : "]";
    for (let more = reader.open(start, end); more; more = reader.more(end)) {
      if (start === "{") reader.name();
      yield* skip(reader, tally, depth + 1);
    }
  } else reader.scalar();
}

function readScalar(reader: JsonReader, name: string, type: Scalar): unknown {
  const text = type === "text" || type === "id" || type === "bytes" ? reader.string() : reader.scalar();
  const value = scalarOf(text, type);
  if (value === undefined)
    throw malformed(`${name} ${quote(text)} is not valid as ${type === "bytes" ? "base64" : type}`);
  return value;
}

function scalarOf(text: string, type: Scalar): unknown {
  switch (type) {
    case "text":
      return text;
    case "id":
      return /^[\da-f]*$/i.test(text) ? text.toLowerCase() : text;
    case "bytes": {
      const digits = plainBase64(text);
      return digits?.padEnd(Math.ceil(digits.length / 4) * 4, "=");
    }
    case "bool":
      return text === "true" || (text === "false" ? false : undefined);
    case "enum":
      return /^[A-Z]/.test(text) ? (enumNumbers.get(text) ?? 0) : integerOf(text, -(2 ** 31), 2 ** 31);
    case "uint32":
    case "fixed32":
      return integerOf(text, 0, 2 ** 32);
    case "fixed64":
      return integerOf(text, 0, 2 ** 64)?.toString();
    case "int64":
      // Exporters in JavaScript send every whole number as intValue, 1e30 too.
      return integerOf(text, -(2 ** 63), 2 ** 63) ?? doubleOf(text);
    case "double":
      return doubleOf(text);
  }
}

function doubleOf(text: string): number | string | undefined {
  const isNumber = text.length <= 400 && /^(?:NaN|-?Infinity|-?\d+(?:\.\d+)?(?:[eE][+-]?\d+)?)$/.test(text);
  return isNumber ? storedNumber(Number(text)) : undefined;
}

function integerOf(text: string, from: number, below: number): number | string | undefined {
  const isDigits = /^-?\d{1,20}$/.test(text);
  if (!isDigits && !Number.isInteger(doubleOf(text))) return undefined;
  const value = BigInt(isDigits ? text : Number(text));
  return value >= from && value < below ? storedNumber(value) : undefined;
}
