import { createGunzip } from "node:zlib";
import { asError, LedgerError, quote } from "../core/errors.ts";
import { limits } from "../core/limits.ts";
import { refused } from "../core/reasons.ts";
import type { ByteAccount } from "../rpc/byte-budget.ts";
import { allOf } from "../rpc/http/received-body.ts";
import { malformed, tooLarge } from "./message.ts";

/** Returns the decompressed body of a request, which `account` counts as it grows. */
export async function readBody(request: Request, account: ByteAccount): Promise<Uint8Array> {
  const encoding = request.headers.get("content-encoding")?.toLowerCase() || "identity";
  if (encoding !== "identity" && encoding !== "gzip")
    throw refused("CONTENT_ENCODING_WRONG", `the content-encoding ${quote(encoding)} is not read here`, {
      field: "content-encoding",
      value: encoding.slice(0, 64),
      remedy: "set the compression of the exporter to gzip or none",
    });
  const rest = request.body?.getReader();
  try {
    const sent = await collect(allOf({ bytes: new Uint8Array(0), rest }), account, "bytes");
    if (encoding === "identity") return sent;
    return await collect(
      createGunzip({ chunkSize: 128 * 1024 }).end(sent),
      account,
      "bytes when decompressed",
    );
  } catch (error) {
    if (error instanceof LedgerError) throw error;
    throw malformed(`the body cannot be read with the encoding ${encoding}: ${asError(error).message}`);
  } finally {
    rest?.releaseLock();
  }
}

async function collect(
  source: AsyncIterable<Uint8Array>,
  account: ByteAccount,
  unit: string,
): Promise<Uint8Array> {
  const pieces: Uint8Array[] = [];
  let length = 0;
  for await (const piece of source) {
    length += piece.length;
    if (length > limits.requestBytesMax) throw tooLarge(limits.requestBytesMax, unit);
    account.add(piece.length);
    pieces.push(piece);
  }
  const joined = Buffer.concat(pieces, length);
  // Views of a Buffer cost more to make.
  return new Uint8Array(joined.buffer, joined.byteOffset, length);
}
