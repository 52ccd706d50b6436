/**
 * [The messages](https://www.postgresql.org/docs/current/protocol-message-formats.html) that a client sends, and the framing of those
 * that it receives.
 *
 * @module
 */

export type Parameter = string | number | bigint | boolean | Uint8Array | null;

const protocolVersion = 0x3_0000;
const tlsRequestCode = 80_877_103;
const byteaOid = 17;
const headerBytes = 5;

export const tlsRequest: Buffer = message("", int32(tlsRequestCode));
export const sync: Buffer = message("S");
const describePortal = message("D", strings("P"));
const executePortal = message("E", strings(""), int32(0));

export function startup(settings: Readonly<Record<string, string>>): Buffer {
  return message("", int32(protocolVersion), strings(...Object.entries(settings).flat(), ""));
}

export function passwordMessage(password: string): Buffer {
  return message("p", strings(password));
}

export function saslStart(mechanism: string, data: string): Buffer {
  return message("p", strings(mechanism), int32(Buffer.byteLength(data)), Buffer.from(data));
}

export function saslResponse(data: string): Buffer {
  return message("p", Buffer.from(data));
}

export function simpleQuery(text: string): Buffer {
  return message("Q", strings(text));
}

/** The database infers the types of all values but bytes. */
export function parse(name: string, text: string, values: readonly Parameter[]): Buffer {
  const types = values.map((value) => int32(value instanceof Uint8Array ? byteaOid : 0));
  return message("P", strings(name, text), int16(values.length), ...types);
}

/** Binds and executes a statement. Bytes are sent as they are, other values and all results as text. */
export function execution(name: string, values: readonly Parameter[]): Buffer[] {
  const count = int16(values.length);
  const formats = values.map((value) => int16(Number(value instanceof Uint8Array)));
  const fields = values.flatMap((value) => {
    if (value === null) return [int32(-1)];
    const bytes = value instanceof Uint8Array ? value : Buffer.from(String(value));
    return [int32(bytes.length), bytes];
  });
  const bind = message("B", strings("", name), count, ...formats, count, ...fields, int16(0));
  return [bind, describePortal, executePortal];
}

/** Returns a function that takes received bytes, and calls `receive` for each whole message. It throws if they are no messages. */
export function messageReader(receive: (type: string, body: Buffer) => void): (chunk: Buffer) => void {
  let rest: Buffer = Buffer.alloc(0);
  return (chunk) => {
    rest = rest.length === 0 ? chunk : Buffer.concat([rest, chunk]);
    while (rest.length >= headerBytes) {
      const end = 1 + rest.readInt32BE(1);
      if (end < headerBytes) throw new Error("the database has sent a message without a length");
      if (end > rest.length) return;
      const [type, body] = [rest.toString("latin1", 0, 1), rest.subarray(headerBytes, end)];
      rest = rest.subarray(end);
      receive(type, body);
    }
  };
}

/** Returns the fields of an error or a notice, by their letters. */
export function noticeFields(body: Buffer): ReadonlyMap<string, string> {
  const fields = body.toString().split("\0");
  return new Map(fields.map((field) => [field.slice(0, 1), field.slice(1)]));
}

function message(type: string, ...parts: readonly Uint8Array[]): Buffer {
  const length = parts.reduce((sum, part) => sum + part.length, 4);
  return Buffer.concat([Buffer.from(type), int32(length), ...parts]);
}

function strings(...texts: readonly string[]): Buffer {
  return Buffer.from(`${texts.join("\0")}\0`);
}

function int32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int16(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(2);
  bytes.writeInt16BE(value);
  return bytes;
}
