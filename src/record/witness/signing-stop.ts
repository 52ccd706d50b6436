/**
 * A node that has signed a state which its log lacks signs no new state: each signature would contradict the earlier one. That lasts
 * over restarts, until the log has another origin or has that state again.
 *
 * @module
 */

import { systemErrorText } from "../../core/errors.ts";
import { hex } from "../../core/hex.ts";
import type { Notices } from "../../core/log.ts";
import { refused } from "../../core/reasons.ts";
import type { Integrity } from "../proofs/integrity.ts";
import type { NodeSigner } from "../proofs/keys/node-signer.ts";
import type { Witness } from "../../core/tlog/policy.ts";
import type { WitnessFiles } from "./files.ts";
import { differenceFromLog } from "./rollback-proof.ts";

const file = "signing-stopped";
const notice = "rolled-back";
const remedy = [
  "if the newer data still exists, start on that",
  "else stop this server, run `converge-ledger keygen --restored` with its --data, --log-name and --node-name, and start it again",
  "in a cluster start it with an empty --data and another name instead",
].join("; ");

export interface SigningStopParts {
  readonly files: WitnessFiles;
  readonly signer: Pick<NodeSigner, "contradiction" | "hasSigned">;
  readonly notices: Notices;
  readonly integrity: () => Integrity;
}

export class SigningStop {
  readonly #parts: SigningStopParts;
  /** The lines of the file: origin, public key of the witness, the difference in words, and then the checkpoint that proves it. */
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

  async begin(origin: string, { name, key }: Witness, why: string, proof: string): Promise<void> {
    if (this.isStopped) return;
    this.#lines = [origin, hex(key.publicKey), `witness ${name} ${why}`, ...proof.split("\n")];
    this.#tell();
    try {
      await this.#parts.files.write(file, this.#lines.join("\n"));
    } catch (error) {
      this.#unsaved = `; a restart will forget this: ${systemErrorText(error)}`;
    }
    this.#tell();
  }

  /** Reports the stop again while its proof holds against the log of `origin`, and ends the stop otherwise. */
  async review(origin: string): Promise<void> {
    if (this.#lines === undefined) return;
    const proof = this.#lines.slice(3).join("\n");
    // Released versions stopped without a proof. A log that cannot be read refutes none.
    const holds =
      proof.startsWith(`${origin}\n`) &&
      (await differenceFromLog(proof, this.#parts.integrity()).catch(String)) !== undefined;
    if (holds) return this.#tell();
    const { files, signer, notices } = this.#parts;
    this.#lines = undefined;
    signer.contradiction = undefined;
    notices.clear(notice);
    // If it stays, the next start ends it again.
    await files.remove(file).catch(() => {});
  }

  #tell(): void {
    const { signer, notices } = this.#parts;
    const text = `no new state is signed, because this ledger is not what it has signed: ${this.#lines?.[2]}`;
    signer.contradiction = refused("SIGNED_HISTORY_CHANGED", text, { remedy });
    notices.raise(notice, { ok: true, detail: `${text}; ${remedy}${this.#unsaved}` });
  }
}
