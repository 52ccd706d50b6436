/**
 * Tickets stand for a token in browsers: `cvl_t.<token id>.<end, ms>.<context id>.<signature>`. They are signed with an Ed25519 key
 * that is derived from the token's secret. The ledger has its public half, so every node can check a ticket, and readers of the
 * ledger cannot make one.
 *
 * @module
 */

import { createHmac, createPrivateKey, createPublicKey, type KeyObject, sign, verify } from "node:crypto";
import { refused } from "../../core/reasons.ts";
import type { TokenText } from "./token-text.ts";

export const ticketPrefix = "cvl_t.";

interface Ticket {
  readonly id: string;
  readonly expiresAtMs: number;
  /** What may be read; empty for a session, which has all scopes of its token. */
  readonly contextId: string;
}

/** PKCS #8 before the seed. [RFC 8410, section 7](https://www.rfc-editor.org/rfc/rfc8410#section-7) */
const keyHeader = Buffer.from("302e020100300506032b657004220420", "hex");

/** Returns the public key that checks the tickets of a token. */
export function ticketKey(secret: string): string {
  return privateKey(secret).export({ format: "jwk" }).x ?? "";
}

export function ticketText({ id, secret }: TokenText, contextId: string, expiresAtMs: number): string {
  const body = `${ticketPrefix}${id}.${expiresAtMs}.${Buffer.from(contextId).toString("base64url")}`;
  return `${body}.${sign(null, Buffer.from(body), privateKey(secret)).toString("base64url")}`;
}

/** Throws UNAUTHENTICATED, which never repeats the text. */
export function parseTicket(text: string): Ticket & { isSignedBy(key: string): boolean } {
  const match = /^(cvl_t\.([a-z2-7]{10})\.(\d{1,13})\.([\w-]{0,1366}))\.([\w-]{85}[AQgw])$/.exec(text);
  if (match === null)
    throw refused("TOKEN_MALFORMED", "the ticket is malformed", { remedy: "get a new one" });
  const [, body = "", id = "", end, context = "", signature = ""] = match;
  return {
    id,
    expiresAtMs: Number(end),
    contextId: Buffer.from(context, "base64url").toString(),
    isSignedBy(x) {
      const key = createPublicKey({ format: "jwk", key: { kty: "OKP", crv: "Ed25519", x } });
      return verify(null, Buffer.from(body), key, Buffer.from(signature, "base64url"));
    },
  };
}

function privateKey(secret: string): KeyObject {
  const seed = createHmac("sha256", secret).update("converge-ledger/ticket/v1").digest();
  return createPrivateKey({ key: Buffer.concat([keyHeader, seed]), format: "der", type: "pkcs8" });
}
