/**
 * A node that a witness has shown to be behind what it signed, or beside it, signs nothing more: each signature would contradict
 * an earlier one. That lasts over restarts, until the log has another origin or the policy no longer has that witness.
 *
 * @module
 */

import { systemErrorText } from "../core/errors.ts";
import { hex } from "../core/hex.ts";
import type { Notices } from "../core/log.ts";
import { refused } from "../core/reasons.ts";
import type { NodeSigner } from "../proofs/keys/node-signer.ts";
import type { Witness } from "../proofs/tlog/policy.ts";
import type { WitnessFiles } from "./files.ts";

const file = "signing-stopped";
const notice = "rolled-back";
const remedy = [
  `if the newer data still exists, start on that, without witness/${file}`,
  "else run `converge-ledger keygen --restored` with this server's --data, --log-name and --node-name, and restart it",
  "in a cluster start it with an empty --data and another name instead",
  "if the witness is wrong, take it out of the policy",
].join("; ");

export interface SigningStopParts {
  readonly files: WitnessFiles;
  readonly signer: Pick<NodeSigner, "contradiction">;
  readonly notices: Notices;
}

export class SigningStop {
  readonly #parts: SigningStopParts;
  /** The lines of the file: origin, public key of the witness, and what it has said. */
  #lines: readonly string[] | undefined;
  #unsaved = "";

  constructor(parts: SigningStopParts) {
    this.#parts = parts;
  }

  get isStopped(): boolean {
    return this.#lines !== undefined;
  }

  async load(): Promise<void> {
    this.#lines ??= (await this.#parts.files.read(file))?.split("\n");
  }

  async begin(origin: string, { name, key }: Witness, why: string): Promise<void> {
    if (this.isStopped) return;
    this.#lines = [origin, hex(key.publicKey), `witness ${name} ${why}`];
    this.#tell();
    try {
      await this.#parts.files.write(file, `${this.#lines.join("\n")}\n`);
    } catch (error) {
      this.#unsaved = `; a restart will forget this: ${systemErrorText(error)}`;
    }
    this.#tell();
  }

  /** Ends the stop if it is not about this log and one of these witnesses; else tells of it again. */
  async review(origin: string, witnesses: readonly Witness[]): Promise<void> {
    if (this.#lines === undefined) return;
    const [stopped, publicKey] = this.#lines;
    if (stopped === origin && witnesses.some(({ key }) => hex(key.publicKey) === publicKey))
      return this.#tell();
    const { files, signer, notices } = this.#parts;
    this.#lines = undefined;
    signer.contradiction = undefined;
    notices.clear(notice);
    // If it stays, the next start ends it again.
    await files.remove(file).catch(() => {});
  }

  #tell(): void {
    const { signer, notices } = this.#parts;
    const text = `nothing is signed, because this ledger is not what it has signed: ${this.#lines?.[2]}`;
    signer.contradiction = refused("SIGNED_HISTORY_CHANGED", text, { remedy });
    notices.raise(notice, { ok: true, detail: `${text}; ${remedy}${this.#unsaved}` });
  }
}
