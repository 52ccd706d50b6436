/**
 * Callers with a JSON Web Token of an OpenID Connect issuer.
 *
 * @module
 */

import type { JWTPayload, JWTVerifyOptions } from "jose";
import {
  JOSEError,
  JWKSMultipleMatchingKeys,
  JWKSNoMatchingKey,
  JWSSignatureVerificationFailed,
  JWTClaimValidationFailed,
  JWTExpired,
} from "jose/errors";
import { jwtVerify } from "jose/jwt/verify";
import type { Caller } from "../access/caller.ts";
import { parseScope, type Scopes } from "../access/scopes.ts";
import { LedgerError, quote } from "../core/errors.ts";
import { refused } from "../core/reasons.ts";
import { IssuerKeys, type IssuerParts, type KeySet } from "./issuer-keys.ts";
import { outsideNames } from "./outside-caller.ts";

interface OidcParts extends IssuerParts {
  readonly audience: string;
  readonly claim: string;
}

/** Of all tokens that are remembered as verified. */
const cachedLengthMax = 8 * 1024 * 1024;
/** The issuer's clock may be ahead by this much. Expiry is exact. */
const aheadSeconds = 60;
const dateMsMax = 8.64e15;

export class Oidc {
  readonly keys: IssuerKeys;
  readonly #parts: OidcParts;
  readonly #cache = new Map<string, Caller>();
  #cachedLength = 0;

  constructor(parts: OidcParts) {
    this.#parts = parts;
    this.keys = new IssuerKeys(parts);
  }

  /** Answers at once for a token that was verified with the current keys. Rejects with LedgerError. */
  identify(token: string): Caller | Promise<Caller> {
    const known = this.#cache.get(token);
    return known !== undefined && known.refusal?.() === undefined ? known : this.#identify(token);
  }

  async #identify(token: string): Promise<Caller> {
    if (!/^[\w-]+\.[\w-]+\.[\w-]*$/.test(token))
      throw refused(
        "TOKEN_MALFORMED",
        "the token is neither one of this ledger (cvl_…) nor a signed JSON Web Token",
      );
    let caller = await this.#verify(token);
    if (caller === undefined) {
      if (!(await this.keys.refresh()))
        throw refused(
          "ISSUER_UNREACHABLE",
          "the token cannot be checked, because the keys of its issuer cannot be fetched",
        );
      caller = await this.#verify(token);
    }
    if (caller === undefined) throw invalid("is not signed with a key of the issuer");
    if (!this.#cache.delete(token)) this.#cachedLength += token.length;
    this.#cache.set(token, caller);
    for (const oldest of this.#cache.keys()) {
      if (this.#cachedLength <= cachedLengthMax) break;
      this.#cache.delete(oldest);
      this.#cachedLength -= oldest.length;
    }
    return caller;
  }

  /** Resolves with undefined if none of the known keys has signed it. */
  async #verify(token: string): Promise<Caller | undefined> {
    const keys = this.keys.current;
    if (keys === undefined) return undefined;
    const { audience, claim } = this.#parts;
    let payload: JWTPayload | undefined;
    try {
      payload = await verified(token, keys.find, {
        issuer: keys.issuer,
        audience,
        requiredClaims: ["exp"],
        clockTolerance: aheadSeconds,
      });
    } catch (error) {
      if (error instanceof JWTExpired) throw refused("TOKEN_EXPIRED", "the token has expired");
      if (error instanceof JWTClaimValidationFailed && error.claim === "aud")
        throw invalid(`is not for the audience ${quote(audience)}`);
      throw invalid(
        `is not accepted (${error instanceof JOSEError ? error.message.slice(0, 128) : "its key cannot be used"})`,
      );
    }
    if (payload === undefined) return undefined;
    const { sub, exp = 0 } = payload;
    if (typeof sub !== "string" || sub === "") throw invalid('has no "sub" claim');
    return {
      ...outsideNames("oidc", sub),
      scopes: scopesIn(payload, claim),
      expiresAtMs: Math.min(Math.floor(1000 * exp), dateMsMax),
      refusal: () =>
        this.keys.current === keys
          ? undefined
          : refused("CREDENTIALS_CHANGED", "the issuer of the token has other keys now"),
    };
  }
}

/** A key set yields public keys only, so tokens without a signature, or with a shared secret, never pass. */
async function verified(
  token: string,
  find: (...named: Parameters<KeySet["find"]>) => Promise<CryptoKey>,
  options: JWTVerifyOptions,
): Promise<JWTPayload | undefined> {
  try {
    return (await jwtVerify(token, find, options)).payload;
  } catch (error) {
    if (error instanceof JWKSNoMatchingKey || error instanceof JWSSignatureVerificationFailed)
      return undefined;
    if (!(error instanceof JWKSMultipleMatchingKeys)) throw error;
    for await (const key of error) {
      const payload = await verified(token, () => Promise.resolve(key), options);
      if (payload !== undefined) return payload;
    }
    return undefined;
  }
}

/** Returns the scopes of the ledger in a claim, which is a list or a text with blanks. Dots in its name may lead into objects. */
export function scopesIn(payload: object, claim: string): Scopes {
  const member = (value: unknown, name: string): unknown =>
    typeof value === "object" && value !== null && Object.hasOwn(value, name)
      ? Reflect.get(value, name)
      : undefined;
  const value = member(payload, claim) ?? claim.split(".").reduce(member, payload);
  const texts: unknown[] = typeof value === "string" ? value.split(" ") : Array.isArray(value) ? value : [];
  return [...new Set(texts)].flatMap((text) => {
    try {
      return typeof text === "string" ? [parseScope(text)] : [];
    } catch (error) {
      // It is meant for another service.
      if (error instanceof LedgerError) return [];
      throw error;
    }
  });
}

function invalid(why: string): LedgerError {
  return refused("JWT_INVALID", `the token ${why}`);
}
