/**
 * The files of a copy: their names, and their way into pieces.
 *
 * @module
 */

import { create } from "@bufbuild/protobuf";
import { joinBytes } from "../../client/split-value.ts";
import { encodeUtf8, safeJson } from "../../core/utf8.ts";
import { type FilePiece, FilePieceSchema } from "../../gen/converge/ledger/v1/erasure_pb.ts";

type Chunk = string | Uint8Array;

export interface CopyFile {
  readonly path: string;
  /** A file without a chunk is left out. */
  readonly chunks: Iterable<Chunk> | AsyncIterable<Chunk>;
}

const pieceBytes = 256 * 1024;
const slugLengthMax = 40;

/** Returns the first words of a text in small ASCII letters and digits. Only a number before them makes a name unique and safe. */
export function slugOf(text: string): string[] {
  const plain = text
    .slice(0, 4 * slugLengthMax)
    .normalize("NFKD")
    .replaceAll(/\p{M}/gu, "")
    .toLowerCase();
  return (
    plain
      .replaceAll(/[^a-z\d]+/g, " ")
      .trim()
      .slice(0, slugLengthMax)
      .match(/\S+/g) ?? []
  );
}

export async function* piecesOf({ path, chunks }: CopyFile): AsyncGenerator<FilePiece, void> {
  const waiting: Uint8Array[] = [];
  let size = 0;
  for await (const chunk of chunks) {
    let rest = typeof chunk === "string" ? encodeUtf8(chunk) : chunk;
    while (size + rest.length > pieceBytes) {
      const data = joinBytes([...waiting.splice(0), rest.subarray(0, pieceBytes - size)]);
      [rest, size] = [rest.subarray(pieceBytes - size), 0];
      yield create(FilePieceSchema, { path, data });
    }
    waiting.push(rest);
    size += rest.length;
  }
  if (waiting.length > 0) yield create(FilePieceSchema, { path, data: joinBytes(waiting), last: true });
}

/** Yields a JSON array with one value a line, or nothing for no values. */
export async function* jsonArrayOf(
  values: AsyncIterable<unknown>,
  onValue: () => unknown,
): AsyncGenerator<string, void> {
  let before = "[\n";
  for await (const value of values) {
    onValue();
    yield before + safeJson(value);
    before = ",\n";
  }
  if (before !== "[\n") yield "\n]\n";
}
