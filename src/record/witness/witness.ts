/**
 * Cosigns checkpoints of other logs for as long as those only grow. [C2SP tlog-witness](https://c2sp.org/tlog-witness)
 *
 * @module
 */

import { hash } from "node:crypto";
import { asError, quote, systemErrorText } from "../../core/errors.ts";
import type { Hasher } from "../../core/hasher.ts";
import { hex } from "../../core/hex.ts";
import type { Log, Notices } from "../../core/log.ts";
import type { Clock } from "../../core/ports.ts";
import { unlessThrown } from "../../core/unless-thrown.ts";
import { encodeUtf8 } from "../../core/utf8.ts";
import {
  formatKeyText,
  newSigningKey,
  parseKeyText,
  signEd25519,
  type SigningKey,
  verifyEd25519,
} from "../proofs/keys/ed25519.ts";
import type { TreeHead } from "../proofs/integrity.ts";
import { verifyConsistency } from "../../core/merkle/consistency-proof.ts";
import { emptyRoot } from "../../core/merkle/tree-profile.ts";
import {
  type AddCheckpoint,
  parseAddCheckpoint,
  parseAnyCheckpoint,
} from "../../core/tlog/add-checkpoint.ts";
import type { Checkpoint } from "../../core/tlog/checkpoint.ts";
import { cosignedMessage, timeBytes } from "../../core/tlog/cosignature.ts";
import { type HashedOrigin, parseHashedOrigin } from "../../core/tlog/hashed-origin.ts";
import { formatNote, type Note, parseNote } from "../../core/tlog/signed-note.ts";
import { formatVerifierKey, keyIdOf, keyTypes, type VerifierKey } from "../../core/tlog/verifier-key.ts";
import { KeyedSerialQueue } from "../../system/tasks/serial.ts";
import { ContextStates } from "./context-states.ts";
import { keyFile, type WitnessFiles } from "./files.ts";
import { witnessLines } from "./metrics.ts";
import type { WitnessAnswer } from "./witness-answer.ts";
import type { WitnessedLogs } from "./witnessed-logs.ts";

export interface WitnessParts {
  readonly files: WitnessFiles;
  readonly hasher: Hasher;
  readonly clock: Clock;
  readonly log: Log;
  readonly notices: Notices;
  readonly name: () => string;
  /** True if the ledger of this node was put back: what the witness has stored is then as old. */
  readonly isRolledBack: () => boolean;
  readonly logs: Pick<WitnessedLogs, "trustIn">;
}

/** A request whose signature is verified. */
interface SignedRequest extends Omit<AddCheckpoint, "note"> {
  readonly note: Note;
  readonly checkpoint: Checkpoint;
}

/** Anybody can send a cosigned checkpoint again, and is not to cause a write each time. */
const rewriteMs = 30_000;
const notice = "witness";
const loggedMax = 1024;

export class Witness {
  readonly #parts: WitnessParts;
  #key: SigningKey | undefined;
  /** By origin: a request is checked and stored before the next one is looked at. */
  readonly #turns = new KeyedSerialQueue();
  /** By origin: the root that was logged last as inconsistent. Anybody can repeat a request. */
  readonly #logged = new Map<string, string>();
  /** By origin: what this process has stored, and when. */
  readonly #stored = new Map<string, { readonly note: string; readonly atMs: number }>();
  readonly #contexts: ContextStates;
  readonly #answers = new Map<string, number>();

  constructor(parts: WitnessParts) {
    this.#parts = parts;
    this.#contexts = new ContextStates(parts.files);
  }

  /** Reads the key, or makes it. Rejects with an Error that names the file. */
  async start(): Promise<void> {
    const { files, log } = this.#parts;
    try {
      let text = await files.read(keyFile);
      if (text === undefined) {
        text = formatKeyText({ active: [newSigningKey()], retired: [] });
        await files.write(keyFile, text);
      }
      files.checkKeyMode(log);
      [this.#key] = parseKeyText(text).active;
    } catch (cause) {
      throw new Error(`${files.pathOf(keyFile)} cannot be used: ${systemErrorText(cause)}`, { cause });
    }
  }

  get publicKey(): Uint8Array | undefined {
    return this.#key?.publicKey;
  }

  /** What those who trust this witness write into their policy. */
  get verifierKey(): string {
    const { name, hasher } = this.#parts;
    return formatVerifierKey(name(), this.#started.publicKey, hasher, keyTypes.witness);
  }

  /** Returns what was cosigned last of the log whose origin has this SHA-256, in hexadecimal. Never of a context: anybody could test guessed ids. */
  cosigned(originHash: string): Promise<string | undefined> {
    return this.#parts.files.read(`log-${originHash}`);
  }

  async addCheckpoint(body: string): Promise<WitnessAnswer> {
    const answer = await this.#answer(body);
    this.#answers.set(String(answer.status), (this.#answers.get(String(answer.status)) ?? 0) + 1);
    return answer;
  }

  metrics(): string {
    return witnessLines(this.#answers);
  }

  get #started(): SigningKey {
    if (this.#key === undefined) throw new Error("the witness has not started");
    return this.#key;
  }

  async #answer(body: string): Promise<WitnessAnswer> {
    if (this.#parts.isRolledBack())
      return { status: 503, text: "the data of this witness was restored to an older state" };
    const request = parseAddCheckpoint(body);
    if (typeof request === "string") return { status: 400, text: request };
    const text = request.note.slice(0, request.note.lastIndexOf("\n\n") + 1);
    const checkpoint = parseAnyCheckpoint(text);
    if (checkpoint === undefined)
      return { status: 400, text: "the note is not a checkpoint: origin, size and root" };
    const { origin, size } = checkpoint;
    const signerNames = request.note.slice(text.length).match(/(?<=^\u2014 )\S+/gm) ?? [];
    const trust = await this.#parts.logs.trustIn(origin, signerNames).catch(asError);
    if (trust instanceof Error)
      return { status: 503, text: `the keys of ${quote(origin)} are not known now` };
    const { keys, originsMax } = trust;
    if (keys.length === 0) return { status: 404, text: `unknown log ${quote(origin)}` };
    const signed = signedBy(request.note, keys);
    if (signed?.text !== text)
      return {
        status: 403,
        text: `invalid signature, or none by a key that is trusted for ${quote(origin)}`,
      };
    if (request.oldSize > size)
      return { status: 400, text: `the old size ${request.oldSize} is above the size ${size}` };

    const verified = { ...request, note: signed, checkpoint };
    const hashed = parseHashedOrigin(origin);
    const answer =
      hashed === undefined
        ? this.#turns.run(origin, () => this.#advance(verified))
        : this.#advanceContext(verified, hashed, originsMax);
    return await answer.catch((error: unknown) => this.#failed(origin, error));
  }

  async #advance(request: SignedRequest): Promise<WitnessAnswer> {
    const { files, clock, notices } = this.#parts;
    const { note, checkpoint } = request;
    const { origin } = checkpoint;
    const originHash = hash("sha256", origin);
    const stored = this.#stored.get(origin);
    const kept = stored?.note ?? (await this.cosigned(originHash));
    const first = await this.#headIn(kept, originHash);
    const refusal = this.#refusal(request, first, kept);
    if (refusal !== undefined) return refusal;
    const line = this.#cosign(note.text);
    if (
      stored === undefined ||
      checkpoint.size > first.size ||
      clock.monotonicMs() - stored.atMs >= rewriteMs
    ) {
      const cosigned = formatNote(note.text, [...note.signatures, line]);
      await files.write(`log-${originHash}`, cosigned);
      this.#stored.set(origin, { note: cosigned, atMs: clock.monotonicMs() });
      notices.clear(notice);
    }
    return cosignedAnswer(line);
  }

  #advanceContext(request: SignedRequest, origin: HashedOrigin, originsMax: number): Promise<WitnessAnswer> {
    const { note, checkpoint } = request;
    return this.#contexts.withState(origin, async ({ kept, replace }) => {
      // A version without `contexts` lines may have cosigned this origin as a log.
      const originHash = hash("sha256", checkpoint.origin);
      const first = kept ?? (await this.#headIn(await this.cosigned(originHash), originHash));
      const refusal = this.#refusal(request, first, `${first.size}:${hex(first.root)}`);
      if (refusal !== undefined) return refusal;
      if (!(await replace(checkpoint, originsMax)))
        return {
          status: 403,
          text: `${quote(origin.ledgerName)} has reached its bound of ${originsMax} contexts`,
        };
      this.#parts.notices.clear(notice);
      return cosignedAnswer(this.#cosign(note.text));
    });
  }

  /** Returns the state in the stored note of a log. Rejects if that is damaged. */
  async #headIn(note: string | undefined, originHash: string): Promise<TreeHead> {
    const head = note === undefined ? await this.#beginning() : parseAnyCheckpoint(parseNote(note).text);
    if (head === undefined) throw new Error(`log-${originHash} is damaged`);
    return head;
  }

  /** Returns the state of an origin that was never cosigned. Rejects if the states were deleted under the running witness. */
  async #beginning(): Promise<TreeHead> {
    const { files, hasher } = this.#parts;
    if ((await files.read(keyFile)) === undefined)
      throw new Error("it was deleted; restart the server, which then makes a new key");
    return { size: 0, root: emptyRoot(hasher) };
  }

  /** Returns undefined if the request extends `first`. `cosigned` describes that state in the log. */
  #refusal(request: SignedRequest, first: TreeHead, cosigned: string | undefined): WitnessAnswer | undefined {
    const { oldSize, hashes, note, checkpoint: second } = request;
    const { hasher, log } = this.#parts;
    if (first.size !== oldSize) return { status: 409, text: String(first.size) };
    if (verifyConsistency({ first, second, hashes }, hasher)) return undefined;
    if (this.#logged.get(second.origin) !== note.text)
      log.warn("a log has signed a checkpoint that is not shown to extend what this witness cosigned", {
        checkpoint: formatNote(note.text, note.signatures),
        cosigned,
      });
    if (this.#logged.size === loggedMax) this.#logged.clear();
    this.#logged.set(second.origin, note.text);
    return {
      status: 422,
      text: `the consistency proof does not lead from the root at size ${oldSize} to this one`,
    };
  }

  #cosign(text: string): Note["signatures"][number] {
    const { clock, hasher } = this.#parts;
    const { privateKey, publicKey } = this.#started;
    const seconds = clock.nowNs() / 1_000_000_000n;
    const time = Buffer.alloc(timeBytes);
    time.writeBigUInt64BE(seconds);
    const signature = Buffer.concat([time, signEd25519(privateKey, cosignedMessage(text, seconds))]);
    const name = this.#parts.name();
    return { name, keyId: keyIdOf(name, publicKey, hasher, keyTypes.witness), signature };
  }

  #failed(origin: string, error: unknown): WitnessAnswer {
    const { files, notices } = this.#parts;
    const detail = `${origin} is not cosigned, because its state in ${files.pathOf("")} cannot be read or written: ${systemErrorText(error)}`;
    notices.raise(notice, { ok: true, detail });
    return { status: 503, text: "the state of this witness cannot be read or written now" };
  }
}

function cosignedAnswer(line: Note["signatures"][number]): WitnessAnswer {
  return { status: 200, text: formatNote("\n", [line]).trim() };
}

/** Returns the note with only the signatures of these keys, one of each; undefined if there is none, or one is wrong or malformed. */
function signedBy(note: string, keys: readonly VerifierKey[]): Note | undefined {
  const parsed = unlessThrown(() => parseNote(note));
  if (parsed === undefined) return undefined;
  const { text, signatures } = parsed;
  const message = encodeUtf8(text);
  const own = keys.flatMap(({ name, keyId, publicKey }) => {
    const line = signatures.find((one) => one.name === name && one.keyId === keyId);
    return line === undefined ? [] : [{ line, isRight: verifyEd25519(publicKey, message, line.signature) }];
  });
  const isSigned = own.length > 0 && own.every(({ isRight }) => isRight);
  return isSigned ? { text, signatures: own.map(({ line }) => line) } : undefined;
}
