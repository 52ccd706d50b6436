/**
 * Messages of PostgreSQL's protocol for the load generator. All parameters are text.
 *
 * @module
 */

const protocolVersion = 0x3_0000;
const sync = message("S");

/** Returns the messages that start a session without a password, and prepare a statement. */
export function postgresGreeting(url: string, statement: string): Uint8Array {
  const { username, pathname } = new URL(url);
  const startup = message(
    "",
    int32(protocolVersion),
    strings("user", username, "database", pathname.slice(1), ""),
  );
  return Buffer.concat([startup, message("P", strings("load", statement), int16(0)), sync]);
}

/** Returns the messages that execute the statement of the greeting in a transaction of its own. */
export function postgresExecution(parameters: readonly (string | Uint8Array)[]): Uint8Array {
  const values = parameters.flatMap((value) => [int32(Buffer.byteLength(value)), Buffer.from(value)]);
  const bind = message("B", strings("", "load"), int16(0), int16(parameters.length), ...values, int16(0));
  return Buffer.concat([bind, message("E", strings(""), int32(0)), sync]);
}

function message(type: string, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  return Buffer.concat([Buffer.from(type), int32(4 + body.length), body]);
}

function strings(...texts: readonly string[]): Buffer {
  return Buffer.from(texts.map((text) => `${text}\0`).join(""));
}

function int32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeInt32BE(value);
  return bytes;
}

function int16(value: number): Buffer {
  return int32(value).subarray(2);
}
