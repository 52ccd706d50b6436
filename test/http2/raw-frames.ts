/**
 * Frames as a client writes them. The numbers are those of RFC 9113, and not taken from the server.
 *
 * @module
 */

export type Pairs = readonly (readonly [string, string])[];

export const [DATA, HEADERS, PRIORITY, RESET, SETTINGS, PUSH, PING, GOAWAY, WINDOW, CONTINUATION] = [
  0, 1, 2, 3, 4, 5, 6, 7, 8, 9,
];
export const [END, ACK, END_HEADERS, PADDED, WEIGHTED] = [1, 1, 4, 8, 32];

export const magic = Buffer.from("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
export const post: Pairs = Object.entries({
  ":method": "POST",
  ":scheme": "http",
  ":authority": "localhost",
  ":path": "/",
});

export const zeros = (length: number): Buffer => Buffer.alloc(length);
export const hex = (text: string): Buffer => Buffer.from(text, "hex");
export const u32 = (value: number): Buffer => hex(value.toString(16).padStart(8, "0"));

export function raw(type: number, flags: number, id: number, ...parts: Uint8Array[]): Buffer {
  const payload = Buffer.concat(parts);
  return Buffer.concat([u32(payload.length * 256 + type), Buffer.of(flags), u32(id), payload]);
}

export const settings = (name: number, value: number): Buffer =>
  raw(SETTINGS, 0, 0, Buffer.of(0, name), u32(value));
export const grant = (id: number, bytes: number): Buffer => raw(WINDOW, 0, id, u32(bytes));
export const opening = Buffer.concat([magic, raw(SETTINGS, 0, 0)]);

/** Returns fields as literals. */
export function block(fields: Pairs): Buffer {
  const text = (one: string): Buffer[] => {
    const rest = one.length - 127;
    const length = rest < 0 ? [one.length] : [127, 128 | (rest & 127), 128 | ((rest >> 7) & 127), rest >> 14];
    return [Buffer.from(length), Buffer.from(one, "latin1")];
  };
  return Buffer.concat(fields.flatMap(([name, value]) => [zeros(1), ...text(name), ...text(value)]));
}

/** Returns HEADERS, and CONTINUATION as needed for frames of `size` bytes. */
export function headers(id: number, fields = post, flags = 0, size = 16_384): Buffer {
  const all = block(fields);
  const frames: Buffer[] = [];
  for (let at = 0; at < all.length; at += size) {
    const last = at + size >= all.length ? END_HEADERS : 0;
    const part = all.subarray(at, at + size);
    frames.push(at === 0 ? raw(HEADERS, flags | last, id, part) : raw(CONTINUATION, last, id, part));
  }
  return Buffer.concat(frames);
}

/** Returns what `make` gives for the first streams of a client. */
export function times(count: number, make: (id: number) => Buffer | Buffer[]): Buffer {
  return Buffer.concat(Array.from({ length: count }, (_, at) => make(2 * at + 1)).flat());
}

export interface RawFrame {
  readonly type: number;
  readonly flags: number;
  readonly id: number;
  readonly payload: Buffer;
}

/** Returns the frames that are complete. */
export function parse(bytes: Buffer): RawFrame[] {
  const frames: RawFrame[] = [];
  for (let at = 0; at + 9 <= bytes.length;) {
    const end = at + 9 + bytes.readUIntBE(at, 3);
    if (end > bytes.length) break;
    frames.push({
      type: bytes.readUInt8(at + 3),
      flags: bytes.readUInt8(at + 4),
      id: bytes.readUInt32BE(at + 5),
      payload: bytes.subarray(at + 9, end),
    });
    at = end;
  }
  return frames;
}

const codes =
  "NO_ERROR PROTOCOL INTERNAL FLOW_CONTROL TIMEOUT STREAM_CLOSED FRAME_SIZE REFUSED CANCEL COMPRESSION CONNECT CALM".split(
    " ",
  );

/** Returns how streams and the connection have ended, in order. */
export function endings(frames: readonly RawFrame[]): string[] {
  return frames.flatMap(({ type, flags, payload }) => {
    if (type === GOAWAY) return `goaway ${codes[payload.readUInt32BE(4)]}`;
    if (type === RESET) return `reset ${codes[payload.readUInt32BE(0)]}`;
    return type <= HEADERS && flags & END ? "answer" : [];
  });
}

export function bodyOf(frames: readonly RawFrame[], stream?: number): Buffer {
  return Buffer.concat(
    frames.filter(({ type, id }) => type === DATA && id === (stream ?? id)).map(({ payload }) => payload),
  );
}
