/**
 * Callers with a client certificate, and the scopes that their subjects have.
 *
 * @module
 */

import type { PeerCertificate, TLSSocket } from "node:tls";
import type { Caller } from "../access/caller.ts";
import type { Scopes } from "../access/scopes.ts";
import { quote } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { outsideNames } from "./outside-caller.ts";
import { parseScopeRule, ruledScopes } from "./scope-rules.ts";

export interface SubjectRule {
  /** Such as `CN=planner`. A certificate must have all of them. */
  readonly attributes: readonly string[];
  readonly scopes: Scopes;
}

const subjectNames = ["CN", "O", "OU", "C", "ST", "L", "DC", "UID", "serialNumber", "emailAddress"];
const alternativeNames = ["DNS", "URI", "email"];
const names = [...subjectNames, ...alternativeNames];

/** Reads a line such as `O=Example,CN=planner read:team/*`. Throws an Error that says why not. */
export function parseSubjectRule(line: string): SubjectRule {
  return parseScopeRule(line, (subject) => ({ attributes: parseAttributes(subject) }));
}

function parseAttributes(subject: string): string[] {
  return subject.split(/, ?(?=\w+=)/).map((attribute) => {
    const [, given = "", value] = /^(\w+)=(.+)$/.exec(attribute) ?? [];
    const name = names.find((known) => known.toLowerCase() === given.toLowerCase());
    if (name === undefined)
      throw new Error(`${quote(attribute)} is not NAME=VALUE with one of the names ${names.join(", ")}`);
    return `${name}=${value}`;
  });
}

export class ClientCertificates {
  rules: readonly SubjectRule[] = [];
  /** Null for connections without a certificate. */
  readonly #callers = new WeakMap<TLSSocket, Caller | null>();

  /** Returns undefined if the connection has shown no certificate. Throws UNAUTHENTICATED for one that is not accepted. */
  identify(socket: TLSSocket): Caller | undefined {
    let caller = this.#callers.get(socket);
    if (caller === undefined || caller?.refusal?.() !== undefined)
      this.#callers.set(socket, (caller = this.#callerOf(socket)));
    return caller ?? undefined;
  }

  #callerOf(socket: TLSSocket): Caller | null {
    const certificate: Partial<PeerCertificate> | null = socket.getPeerCertificate();
    if (certificate?.raw === undefined) return null;
    if (!socket.authorized)
      throw refused(
        "CERTIFICATE_INVALID",
        `the client certificate is not accepted (${String(socket.authorizationError)})`,
      );
    const { subject, attributes } = namesOf(certificate);
    const { scopes, haveChanged } = ruledScopes(
      () => this.rules,
      (rule) => rule.attributes.every((one) => attributes.has(one)),
    );
    if (scopes.length === 0)
      throw refused("CERTIFICATE_UNKNOWN", `the client certificate of ${quote(subject)} has no scopes`, {
        value: subject.slice(0, 256),
      });
    return {
      ...outsideNames("cert", subject),
      scopes,
      expiresAtMs: Date.parse(certificate.valid_to ?? ""),
      refusal: () =>
        haveChanged()
          ? refused("CREDENTIALS_CHANGED", "the client certificate has other scopes now")
          : undefined,
    };
  }
}

function namesOf({ subject, subjectaltname = "" }: Partial<PeerCertificate>): {
  subject: string;
  attributes: ReadonlySet<string>;
} {
  const own = Object.entries(subject ?? {}).flatMap(([name, values]) =>
    [values].flat().map((value) => `${name}=${value}`),
  );
  // The runtime escapes commas within a name.
  const others = subjectaltname
    .split(", ")
    .filter((text) => alternativeNames.some((name) => text.startsWith(`${name}:`)))
    .map((text) => text.replace(":", "="));
  // Workloads often share one subject without a common name.
  const telling = subject?.CN === undefined ? [...own, ...others] : own;
  return {
    subject: telling.map((text) => text.replaceAll(/[\\,]/g, "\\$&")).join(),
    attributes: new Set([...own, ...others]),
  };
}
