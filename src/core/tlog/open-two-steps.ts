/**
 * Checks evidence in two steps, all but its signatures.
 *
 * @module
 */

import { quote } from "../errors.ts";
import type { Hasher } from "../hasher.ts";
import { sameBytes } from "../same-bytes.ts";
import { encodeUtf8 } from "../utf8.ts";
import { verifyInclusion } from "../merkle/inclusion-proof.ts";
import { checkpointIn } from "./checkpoint.ts";
import {
  type EvidenceFile,
  type EvidenceMismatch,
  type EvidenceOptions,
  leafHash,
  mismatch,
  type OpenedEvidence,
  openEvidence,
  payloadFault,
} from "./evidence.ts";
import { contextOrigin, parseNodeOrigin } from "./origin.ts";
import { type HeadRecord, parseEntryRecord, parseHeadRecord } from "./records.ts";
import { readTimestamp } from "./timestamp.ts";
import { parseTwoSteps, type Stamp, type TwoSteps } from "./two-steps.ts";
import { keyIdOf, type VerifierKey } from "./verifier-key.ts";

/** Subject and index are those of the entry; the checkpoint is of the log of logs. */
export interface OpenedTwoSteps extends OpenedEvidence {
  readonly entryRecord: Uint8Array;
  /** The state of the context that has the entry. */
  readonly head: HeadRecord;
  /** It is of a checkpoint that covers the entry. Whether an authority has signed it is not checked. */
  readonly stamp: (Stamp & { readonly timeMs: number }) | undefined;
}

/** Throws INVALID_ARGUMENT if a part is malformed. */
export function openTwoSteps(
  file: EvidenceFile,
  options: EvidenceOptions,
): OpenedTwoSteps | EvidenceMismatch {
  const { payload, hasher } = options;
  const steps = parseTwoSteps(file.record);
  const head = parseHeadRecord(steps.headRecord);
  const record = parseEntryRecord(steps.entryRecord);
  if (record.contextId !== head.contextId)
    return mismatch(
      "record",
      `the entry is of context ${quote(record.contextId)}, and the head of ${quote(head.contextId)}`,
    );
  const index = record.sequence - 1;
  const leaf = leafHash(steps.entryRecord, hasher);
  if (!verifyInclusion({ ...head, index, leaf, hashes: steps.hashes }, "rfc6962", hasher))
    return mismatch(
      "path",
      `the entry and its ${steps.hashes.length} hashes do not lead to the root of its context`,
    );

  const { origin } = checkpointIn(file.checkpoint);
  const keys = options.keys.map((key) => asNodeKey(key, origin, head, hasher));
  const opened = openEvidence({ ...file, record: steps.headRecord }, { keys, hasher });
  if (opened.kind === "mismatch") return opened;

  const subject = { kind: "entry", record } as const;
  const payloadText = payload === undefined ? undefined : payloadFault(subject, payload, hasher);
  if (payloadText !== undefined) return mismatch("payload", payloadText);
  const stamp = openStamp(steps, file.index, hasher);
  if (typeof stamp === "string") return mismatch("timestamp", stamp);
  return { ...opened, subject, index, entryRecord: steps.entryRecord, head, stamp };
}

/** A node signs all its logs with one key, so who trusts it for this context can check its log of logs, for this context. */
function asNodeKey(key: VerifierKey, origin: string, head: HeadRecord, hasher: Hasher): VerifierKey {
  const node = parseNodeOrigin(origin);
  // A later generation needs trust of its own.
  if (
    node === undefined ||
    node.generation > head.generation ||
    key.name !== contextOrigin(node.logName, head.contextId, head.generation)
  )
    return key;
  return { ...key, name: origin, keyId: keyIdOf(origin, key.publicKey, hasher) };
}

/** Hashes alone lead from the entry to what is stamped, so who signed that checkpoint does not matter. */
function openStamp(
  { stamp, headRecord }: TwoSteps,
  index: number,
  hasher: Hasher,
): OpenedTwoSteps["stamp"] | string {
  if (stamp === undefined) return undefined;
  const { checkpoint, response, hashes } = stamp;
  const tree = checkpointIn(checkpoint);
  if (!verifyInclusion({ ...tree, index, leaf: leafHash(headRecord, hasher), hashes }, "rfc6962", hasher))
    return "the stamped checkpoint does not have this state of the context";
  const { digest, timeMs } = readTimestamp(response);
  if (!sameBytes(digest, hasher.sha256(encodeUtf8(checkpoint)))) return "the stamp is of another checkpoint";
  return { checkpoint, response, timeMs };
}
