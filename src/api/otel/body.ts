import { createGunzip } from "node:zlib";
import { asError, LedgerError, quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import type { ByteAccount } from "../rpc/byte-budget.ts";
import { allOf, announcedLength } from "../rpc/http/received-body.ts";
import { copiesPerRequest } from "./bounds.ts";
import { malformed, overSetting } from "./message.ts";

/**
 * Returns the decompressed body of a request, with `account` set to {@link copiesPerRequest} times its size. A request that finds
 * no room is so refused before the work on it begins. The caller frees the body.
 */
export async function readBody(
  request: Request,
  account: ByteAccount,
  bytesMax: number,
): Promise<Uint8Array<ArrayBuffer>> {
  const encoding = request.headers.get("content-encoding")?.toLowerCase() || "identity";
  if (encoding !== "identity" && encoding !== "gzip")
    throw refused("CONTENT_ENCODING_WRONG", `the content-encoding ${quote(encoding)} is not read here`, {
      field: "content-encoding",
      value: encoding.slice(0, 64),
      remedy: "set the compression of the exporter to gzip or none",
    });
  if ((announcedLength(request) ?? 0) > bytesMax) throw overSetting(bytesMax, "bytes");
  const rest = request.body?.getReader();
  try {
    const sent = await collect(allOf({ bytes: new Uint8Array(0), rest }), (length) => {
      if (length > bytesMax) throw overSetting(bytesMax, "bytes");
      account.set(length);
    });
    const body = encoding === "gzip" ? await decompress(sent, account, bytesMax) : sent;
    account.set(body.length * copiesPerRequest);
    return body;
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    throw malformed(`the body cannot be read with the encoding ${encoding}: ${asError(error).message}`);
  } finally {
    rest?.releaseLock();
  }
}

async function decompress(
  sent: Uint8Array,
  account: ByteAccount,
  bytesMax: number,
): Promise<Uint8Array<ArrayBuffer>> {
  // Gzip ends with the size of its last member. That may be false, so it only serves to ask for room early.
  const declared = sent.length < 4 ? 0 : Buffer.from(sent.subarray(-4)).readUInt32LE();
  const expected = declared > bytesMax ? 0 : declared * copiesPerRequest;
  return await collect(createGunzip({ chunkSize: 128 * 1024 }).end(sent), (length) => {
    if (length > bytesMax) throw overSetting(bytesMax, "bytes when decompressed");
    account.set(Math.max(expected, sent.length + length));
  });
}

/** Joins pieces in a buffer that grows. `admit` throws if a length is too much. */
async function collect(
  source: AsyncIterable<Uint8Array>,
  admit: (length: number) => void,
): Promise<Uint8Array<ArrayBuffer>> {
  let bytes = new Uint8Array(0);
  let length = 0;
  try {
    for await (const piece of source) {
      const needed = length + piece.length;
      admit(needed);
      if (needed > bytes.length) bytes = new Uint8Array(bytes.buffer.transfer(Math.max(needed, length * 2)));
      bytes.set(piece, length);
      length = needed;
    }
  } catch (error) {
    free(bytes);
    throw error;
  }
  return bytes.subarray(0, length);
}

/** Gives the memory back at once; the garbage collector would let several bodies pile up. */
export function free(bytes: Uint8Array<ArrayBuffer>): void {
  bytes.buffer.transfer(0);
}
