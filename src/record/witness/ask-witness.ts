/**
 * Asks one witness to cosign one checkpoint. [C2SP tlog-witness](https://c2sp.org/tlog-witness)
 *
 * @module
 */

import { asError, quote } from "../../core/errors.ts";
import type { Hash } from "../../core/hasher.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import type { Integrity, LogName, SignedCheckpoint } from "../proofs/integrity.ts";
import { verifyEd25519 } from "../proofs/keys/ed25519.ts";
import { formatAddCheckpoint, sizeType } from "../../core/tlog/add-checkpoint.ts";
import { parseDecimal } from "../../core/tlog/checkpoint.ts";
import { type Cosignature, cosignaturesOf } from "../../core/tlog/cosignature.ts";
import type { Witness } from "../../core/tlog/policy.ts";
import { formatNote, type NoteSignature, parseNote } from "../../core/tlog/signed-note.ts";
import { type Answer, post } from "./call-outsider.ts";

export type Outcome =
  | { readonly kind: "cosigned"; readonly line: NoteSignature }
  /** It says that it has cosigned a larger log under this origin. */
  | { readonly kind: "ahead"; readonly size: number }
  /** `forked`: it says that it has cosigned another history. `refused`: asking again will not help. `away`: it may. `busy`: it wants a pause. */
  | { readonly kind: "forked" | "refused" | "away" | "busy"; readonly why: string };

export type Answers = readonly (readonly [Witness, Outcome])[];

export interface Question {
  readonly checkpoint: SignedCheckpoint;
  /** Returns the consistency proof from a size to that of the checkpoint. */
  readonly proofFrom: (size: number) => Promise<readonly Hash[]>;
  readonly signal: AbortSignal;
}

const triesMax = 3;

/** Returns the question for all witnesses of a checkpoint of `log`. Those that have the same size share one proof. */
export function questionOf(
  integrity: Pick<Integrity, "consistency">,
  log: LogName,
  checkpoint: SignedCheckpoint,
  signal: AbortSignal,
): Question {
  const proofs = new Map<number, Promise<readonly Hash[]>>();
  const prove = async (size: number): Promise<readonly Hash[]> =>
    (await integrity.consistency(log, BigInt(size), BigInt(checkpoint.size))).hashes;
  return { checkpoint, proofFrom: (size) => proofs.getOrInsertComputed(size, prove), signal };
}

/** `knownSize` is what the witness is believed to have; 0 if that is unknown. Rejects only with what `proofFrom` does. */
export async function askWitness(witness: Witness, knownSize: number, question: Question): Promise<Outcome> {
  const { checkpoint, proofFrom, signal } = question;
  const url = `${witness.url?.replace(/\/+$/, "")}/add-checkpoint`;
  let oldSize = knownSize > checkpoint.size ? 0 : knownSize;
  let outcome: Outcome = { kind: "away", why: "what it has cosigned last keeps changing" };
  for (let tries = 1; tries <= triesMax && !signal.aborted; tries++) {
    const request = formatAddCheckpoint({ oldSize, hashes: await proofFrom(oldSize), note: checkpoint.note });
    const answer = await post(url, "text/plain; charset=utf-8", encodeUtf8(request), signal).catch(asError);
    const size = answer instanceof Error ? undefined : sizeIn(answer);
    if (size !== undefined) {
      if (size > checkpoint.size) return { kind: "ahead", size };
      oldSize = size;
      continue;
    }
    if (!(answer instanceof Error) && answer.status < 500)
      return outcomeOf(answer, witness, checkpoint, oldSize);
    const why =
      answer instanceof Error ? `it does not answer: ${answer.message}` : `it answers ${said(answer)}`;
    outcome = { kind: "away", why };
    if (tries < triesMax) await Bun.sleep(10 * 5 ** tries);
  }
  return outcome;
}

function sizeIn({ status, type, body }: Answer): number | undefined {
  return status === 409 && type.startsWith(sizeType) ? parseDecimal(body.toString().trim()) : undefined;
}

function outcomeOf(answer: Answer, witness: Witness, { note }: SignedCheckpoint, oldSize: number): Outcome {
  const { status, body } = answer;
  if (status === 200) {
    // An empty line would make our signatures a part of the text that is cosigned.
    const lines = body.toString().match(/[^\r\n]+/g) ?? [];
    const [cosignature] = verifiedCosignatures(`${note}${lines.join("\n")}\n`, [witness]);
    if (cosignature !== undefined) return { kind: "cosigned", line: cosignature.line };
    return { kind: "refused", why: "its answer has no valid cosignature by the key in the policy" };
  }
  if (status === 408 || status === 429) return { kind: "busy", why: `it answers ${said(answer)}` };
  // What has never named a size may be no witness at all.
  if ((status === 409 || status === 422) && oldSize > 0)
    return { kind: "forked", why: `has cosigned ${oldSize} leaves that are not those of this log` };
  const remedy =
    status === 403 || status === 404
      ? "give its operator the key that `converge-ledger key` prints, and check its address"
      : "check its address";
  return { kind: "refused", why: `it answers ${said(answer)}; ${remedy}` };
}

function said({ status, body }: Answer): string {
  return `${status} ${quote(body.subarray(0, 200).toString().trim())}`;
}

/** Returns the cosignatures of a note by these witnesses that are right; none if it is no note. */
export function verifiedCosignatures(note: string, witnesses: readonly Witness[]): Cosignature[] {
  const found = unlessThrown(() => cosignaturesOf(parseNote(note), witnesses)) ?? [];
  return found.filter(({ publicKey, message, signature }) => verifyEd25519(publicKey, message, signature));
}

export function withCosignatures(note: string, answers: Answers): string {
  const { text, signatures } = parseNote(note);
  const lines = answers.flatMap(([, outcome]) => (outcome.kind === "cosigned" ? [outcome.line] : []));
  return formatNote(text, [...signatures, ...lines]);
}
