/**
 * The manifest file: a line with the format and the hash of the rest, a line of JSON, and the server's signed note of that line's hash.
 *
 * @module
 */

import { fromJsonString } from "@bufbuild/protobuf";
import type { Hasher } from "../../core/hasher.ts";
import { decodeUtf8, encodeUtf8 } from "../../core/utf8.ts";
import { type File, type Manifest, ManifestSchema } from "../../gen/converge/backup/v1/files_pb.ts";
import type { BackupSource } from "../../gen/converge/ledger/v1/backup_pb.ts";
import { verifyEd25519 } from "../proofs/keys/ed25519.ts";
import { type Checkpoint, checkpointIn } from "../../core/tlog/checkpoint.ts";
import { parseNodeOrigin } from "../../core/tlog/origin.ts";
import { parseNote } from "../../core/tlog/signed-note.ts";
import { parseVerifierKey } from "../../core/tlog/verifier-key.ts";
import { numberOf } from "./file-names.ts";
import { sealText } from "./seal.ts";
import { hasValues } from "./values/piece-values.ts";
import { sha256Hex } from "../../system/sha256.ts";

/** Versions that know no shared values refuse the second. */
const formats = { whole: "converge-ledger-backup 1", shared: "converge-ledger-backup 2" };

/** A manifest that was signed by a key that it names. */
export interface SealedManifest extends Manifest {
  readonly source: BackupSource;
  readonly checkpoint: Checkpoint & { readonly generation: number };
  /** The public keys that signed both the manifest and the checkpoint; at least one. */
  readonly signers: readonly Uint8Array[];
}

export function formatManifest(json: string, seal: string, pieces: readonly File[] = []): Uint8Array {
  const format = pieces.some(hasValues) ? formats.shared : formats.whole;
  const rest = `${json}\n${seal}`;
  return encodeUtf8(`${format} ${sha256Hex(rest)}\n${rest}`);
}

/** Throws an Error that says what is wrong with the file. */
export function parseManifest(bytes: Uint8Array, hasher: Hasher): SealedManifest {
  const start = bytes.indexOf(0x0a) + 1;
  const header = Buffer.from(bytes.subarray(0, start)).toString("latin1");
  const format = Object.values(formats).find((known) => header.startsWith(`${known} `));
  if (format === undefined)
    throw new Error(
      `it does not begin with "${formats.whole}" or "${formats.shared}": it is damaged, or a later version wrote it`,
    );
  if (header !== `${format} ${sha256Hex(bytes.subarray(start))}\n`)
    throw new Error("its bytes do not have the SHA-256 in its first line");
  const rest = decodeUtf8(bytes.subarray(start));
  const [json = ""] = rest.split("\n", 1);
  const seal = rest.slice(json.length + 1);
  if (parseNote(seal).text !== sealText(sha256Hex(json)))
    throw new Error("it was changed after it was signed");
  const manifest = fromJsonString(ManifestSchema, json, { ignoreUnknownFields: true });
  const { source } = manifest;
  if (source === undefined || !/^[0-9a-f]{32}$/.test(source.nodeId)) throw new Error("it names no ledger");
  if (filesOf(manifest).some(({ name }) => numberOf(name) === undefined))
    throw new Error("it names a file that no backup has");
  const signers = source.verifierKeys
    .map((key) => parseVerifierKey(key, hasher).publicKey)
    .filter((key) => hasSigned(key, seal) && hasSigned(key, source.checkpoint));
  if (signers.length === 0) throw new Error("its signature, or that of its checkpoint, does not verify");
  return { ...manifest, source, signers, checkpoint: checkpointOf(source) };
}

export function checkpointOf(source: BackupSource): SealedManifest["checkpoint"] {
  const checkpoint = checkpointIn(source.checkpoint);
  const named = parseNodeOrigin(checkpoint.origin);
  if (named === undefined) throw new Error("the checkpoint is of no log of logs");
  return { ...checkpoint, generation: named.generation };
}

export function filesOf({ indexes, pieces, key }: Manifest): File[] {
  return [...indexes, ...pieces, ...(key === undefined ? [] : [key])];
}

/** A key is the same in every generation, so the names in the note do not matter. */
export function hasSigned(publicKey: Uint8Array, note: string): boolean {
  const { text, signatures } = parseNote(note);
  return signatures.some(({ signature }) => verifyEd25519(publicKey, encodeUtf8(text), signature));
}
