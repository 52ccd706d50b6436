/**
 * Encrypts the ids in the server's own records with a secret of the ledger, so that a reader of these records cannot test guesses.
 * The secret is an entry, which all servers share and backups keep. Equal texts give equal results, which can therefore be keys: the
 * HMAC of a text is the counter of its AES-CTR, as in SIV.
 *
 * @module
 */

import { createCipheriv, createHash, createHmac, randomBytes } from "node:crypto";
import { limits } from "../../core/limits.ts";
import { secretContextId } from "../../core/own-contexts.ts";
import { jsonIfValid } from "../../core/unless-thrown.ts";
import type { LedgerApi } from "../ledger/ledger-api.ts";
import { appendOwnRecord, OwnContextReader } from "./own-context.ts";

const tagBytes = 16;

/** Methods reject with LedgerError. */
export class Seal {
  readonly #ledger: Pick<LedgerApi, "get" | "append" | "rollbacks">;
  /** By fingerprint, the oldest first. Servers on two sides of a partition may each have added one. */
  #secrets = new Map<string, Buffer>();
  /** When they were read. */
  #rollbacks: number | undefined;

  constructor(ledger: Pick<LedgerApi, "get" | "append" | "rollbacks">) {
    this.#ledger = ledger;
  }

  async seal(text: string): Promise<string> {
    // No other server could open what is sealed with a secret that a failover has lost.
    if (this.#secrets.size === 0 || this.#rollbacks !== this.#ledger.rollbacks?.()) await this.#load();
    const [oldest] = this.#secrets.values();
    return sealed(oldest ?? (await this.#add()), text);
  }

  /** Returns all that `seal` may have returned for the text, at any server. */
  async formsOf(text: string): Promise<string[]> {
    await this.#load();
    return Array.from(this.#secrets.values(), (secret) => sealed(secret, text));
  }

  /** Returns undefined for a text that no server of this ledger has sealed. */
  async open(sealedText: string): Promise<string | undefined> {
    const [fingerprint = "", body] = sealedText.split(".");
    if (body === undefined) return undefined;
    if (!this.#secrets.has(fingerprint)) await this.#load();
    const [secret, bytes] = [this.#secrets.get(fingerprint), Buffer.from(body, "base64url")];
    if (secret === undefined || bytes.length < tagBytes) return undefined;
    const tag = bytes.subarray(0, tagBytes);
    const text = crypt(secret, tag, bytes.subarray(tagBytes));
    return tagOf(secret, text).equals(tag) ? text.toString() : undefined;
  }

  /** Of the calls that add one at once, the idempotency key lets only the first succeed. */
  async #add(): Promise<Buffer> {
    const secret = randomBytes(64);
    const record = { key: "secret", value: secret.toHex(), idempotencyKey: "secret" };
    try {
      await appendOwnRecord(this.#ledger, secretContextId, record);
    } catch (error) {
      await this.#load();
      const [oldest] = this.#secrets.values();
      if (oldest === undefined) throw error;
      return oldest;
    }
    this.#secrets.set(fingerprintOf(secret), secret);
    return secret;
  }

  async #load(): Promise<void> {
    const rollbacks = this.#ledger.rollbacks?.();
    const reader = new OwnContextReader(this.#ledger, secretContextId);
    const { entries } = await reader.range(1, limits.readPageEntries);
    const secrets = entries.flatMap(({ payload }) => {
      const value = jsonIfValid(payload);
      return typeof value === "string" && /^[\da-f]{128}$/.test(value) ? [Buffer.from(value, "hex")] : [];
    });
    this.#secrets = new Map(secrets.map((secret) => [fingerprintOf(secret), secret]));
    this.#rollbacks = rollbacks;
  }
}

function sealed(secret: Buffer, text: string): string {
  const bytes = Buffer.from(text);
  const tag = tagOf(secret, bytes);
  return `${fingerprintOf(secret)}.${Buffer.concat([tag, crypt(secret, tag, bytes)]).toString("base64url")}`;
}

function fingerprintOf(secret: Buffer): string {
  return createHash("sha256").update(secret).digest("hex").slice(0, 8);
}

function tagOf(secret: Buffer, bytes: Buffer): Buffer {
  return createHmac("sha256", secret.subarray(0, 32)).update(bytes).digest().subarray(0, tagBytes);
}

function crypt(secret: Buffer, tag: Buffer, bytes: Buffer): Buffer {
  const cipher = createCipheriv("aes-256-ctr", secret.subarray(32), tag);
  return Buffer.concat([cipher.update(bytes), cipher.final()]);
}
