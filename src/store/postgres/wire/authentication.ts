/**
 * Answers a database's requests for a password: in the clear, as MD5, or by
 * [SCRAM](https://www.postgresql.org/docs/current/sasl-authentication.html).
 *
 * @module
 */

import { createHash, createHmac, pbkdf2Sync, randomBytes, X509Certificate } from "node:crypto";
import { passwordMessage, saslResponse, saslStart } from "./messages.ts";

export interface Login {
  readonly username: string;
  readonly password: string;
  /** `disable`, `prefer` or `require`. */
  readonly channelBinding: string;
}

const requests = { ok: 0, cleartext: 3, md5: 5, sasl: 10, saslContinue: 11, saslFinal: 12 } as const;
const scram = "SCRAM-SHA-256";
const boundScram = `${scram}-PLUS`;

/** The login of one connection. */
export class Authentication {
  isComplete = false;
  readonly #login: Login;
  readonly #certificate: Buffer | undefined;
  readonly #nonce = randomBytes(18).toBase64();
  /** Set once SCRAM has begun: its header, and the hash of the certificate if the login is bound to it. */
  #binding: Buffer | undefined;
  #isBound = false;
  #serverSignature: string | undefined;
  #isServerProven = false;

  /** `certificate` is the database's, if the connection has TLS. */
  constructor(login: Login, certificate: Buffer | undefined) {
    this.#login = login;
    this.#certificate = certificate;
  }

  /** Takes the body of a request, and returns the message to send, if any. Throws if the database cannot be trusted. */
  answer(body: Buffer): Buffer | undefined {
    const { username, password } = this.#login;
    const [request, data] = [body.readInt32BE(0), body.subarray(4)];
    const start = request === requests.sasl ? this.#start(data.toString().split("\0")) : undefined;
    if (this.#login.channelBinding === "require" && !this.#isBound)
      throw new Error("channel_binding is require, and the database does not offer it");
    switch (request) {
      case requests.cleartext:
        return passwordMessage(password);
      case requests.md5:
        return passwordMessage(`md5${md5(Buffer.concat([Buffer.from(md5(password + username)), data]))}`);
      case requests.sasl:
        return start;
      case requests.saslContinue:
        return this.#prove(data.toString());
      case requests.saslFinal:
        this.#isServerProven = data.toString().split(",")[0] === this.#serverSignature;
        return undefined;
      case requests.ok:
        if (this.#binding !== undefined && !this.#isServerProven)
          throw new Error("the database has not proven that it knows the password");
        this.isComplete = true;
        return undefined;
      default:
        throw new Error(
          `the database asks for authentication method ${request}; use a password or a certificate`,
        );
    }
  }

  get #firstMessage(): string {
    // The database takes the user from the startup message.
    return `n=,r=${this.#nonce}`;
  }

  #start(mechanisms: readonly string[]): Buffer {
    const certificate = this.#login.channelBinding === "disable" ? undefined : this.#certificate;
    const hash = certificate && mechanisms.includes(boundScram) ? endPointHash(certificate) : undefined;
    const unbound = certificate === undefined ? "n,," : "y,,";
    const header = hash === undefined ? unbound : "p=tls-server-end-point,,";
    this.#isBound = hash !== undefined;
    this.#binding = Buffer.concat([Buffer.from(header), hash ?? Buffer.alloc(0)]);
    return saslStart(this.#isBound ? boundScram : scram, header + this.#firstMessage);
  }

  #prove(challenge: string): Buffer {
    const [, nonce = "", salt = "", iterations] = /^r=([^,]+),s=([^,]+),i=(\d+)/.exec(challenge) ?? [];
    if (this.#binding === undefined || !nonce.startsWith(this.#nonce))
      throw new Error("the database has sent a challenge for another login");
    const password = prepared(this.#login.password);
    const salted = pbkdf2Sync(password, Buffer.from(salt, "base64"), Number(iterations), 32, "sha256");
    const response = `c=${this.#binding.toBase64()},r=${nonce}`;
    const exchange = `${this.#firstMessage},${challenge},${response}`;
    const key = hmac(salted, "Client Key");
    const signature = hmac(createHash("sha256").update(key).digest(), exchange);
    this.#serverSignature = `v=${hmac(hmac(salted, "Server Key"), exchange).toBase64()}`;
    return saslResponse(`${response},p=${key.map((byte, i) => byte ^ signature.readUInt8(i)).toBase64()}`);
  }
}

/** Hashes a certificate with the function of its signature, and at least with SHA-256 (RFC 5929). */
function endPointHash(certificate: Buffer): Buffer {
  const { signatureAlgorithm = "" } = new X509Certificate(certificate);
  // RSASSA-PSS names its function in parameters: the last byte of this OID is 1 to 3.
  const sha2 = Buffer.from("06096086480165030402", "hex");
  const ofPss = ["256", "384", "512"][certificate.readUInt8(certificate.indexOf(sha2) + sha2.length) - 1];
  const bits = /pss/i.test(signatureAlgorithm) ? ofPss : /sha(224|384|512)/i.exec(signatureAlgorithm)?.[1];
  return createHash(`sha${bits ?? "256"}`)
    .update(certificate)
    .digest();
}

const mappedToNothing = /\u034F|[\u180B-\u180D]|[\uFE00-\uFE0F]|\u200D|[\u00AD\u1806\u200C\u2060\uFEFF]/gu;
/** SASLprep knows Unicode 3.2, which has no emoji. */
const prohibited = /[\p{C}\p{Zl}\p{Zp}\uFFFD\u{1F000}-\u{1FFFF}]/u;

/** SASLprep. As in PostgreSQL, a password that it refuses is used as it is. */
function prepared(password: string): string {
  const mapped = password.replaceAll(/[\p{Zs}\u200B]/gu, " ").replaceAll(mappedToNothing, "");
  return mapped === "" || prohibited.test(mapped) ? password : mapped.normalize("NFKC");
}

function hmac(key: Buffer, text: string): Buffer {
  return createHmac("sha256", key).update(text).digest();
}

function md5(data: string | Buffer): string {
  return createHash("md5").update(data).digest("hex");
}
