import { LedgerError } from "../../core/errors.ts";
import { refused } from "../../core/reasons.ts";
import { anonymous, type Caller, type CallerSources, stranger } from "./caller.ts";
import { Pass, type PassParts } from "./pass.ts";
import { ReservedContexts } from "./reserved-contexts.ts";
import type { Right } from "./rights.ts";
import { onAll } from "./scopes.ts";

/** What a call shows before its body is read. */
export interface Credentials {
  /** Takes a name in lower case. */
  header(name: string): string | undefined;
  /** Returns what a browser shows in place of the Authorization header: a ticket or a cookie. */
  fromBrowser?(): string | undefined;
  /** The socket on the gRPC listener, the `Request` on the HTTP listener. */
  readonly connection: object;
  /** Returns the address of the client, if `connection` has no `remoteAddress`. */
  address?(): string | undefined;
}

/** Who needs a credential on a listener. With `off` those that are shown are ignored. */
export type Policy = "off" | "nobody" | "proxied" | "everybody";

export interface GateParts extends Omit<PassParts, "reserved"> {
  readonly policy: Policy;
  /** Takes a bearer text that begins with `cvl_`. */
  readonly tokens?: CallerSources["bearer"];
  readonly sources?: CallerSources;
}

const proxyHeaders = ["forwarded", "x-forwarded-for", "x-forwarded-host", "x-real-ip", "via"];
const smallBodyBytes = 64 * 1024;

/** Where every call of a listener enters: finds its caller, and asks what can be asked before its body is read. */
export class Gate {
  readonly #parts: GateParts & PassParts;
  readonly #passes = new WeakMap<Caller, Pass>();

  constructor(parts: GateParts) {
    this.#parts = { ...parts, reserved: new ReservedContexts(parts.ledger) };
  }

  /** Answers at once for callers that are known. Never throws; rejects with LedgerError. */
  admit(shown: Credentials, right: Right): Pass | Promise<Pass> {
    let caller: Caller | Promise<Caller> | undefined;
    try {
      caller = this.#identify(shown);
      if (!(caller instanceof Promise)) return this.#pass(caller, shown, right);
    } catch (error) {
      return caller === undefined ? this.#unidentified(error, shown, right) : Promise.reject(error);
    }
    return caller.then(
      (found) => this.#pass(found, shown, right),
      (error: unknown) => this.#unidentified(error, shown, right),
    );
  }

  /** A probe is answered whatever it shows. */
  async #unidentified(error: unknown, shown: Credentials, right: Right): Promise<Pass> {
    if (right.first === "public")
      return this.#pass(this.#isOpenTo(shown) ? anonymous : stranger, shown, right);
    if (error instanceof LedgerError) this.#parts.onRefusal?.(stranger, error);
    throw error;
  }

  #identify(shown: Credentials): Caller | Promise<Caller> {
    const { policy, tokens, sources } = this.#parts;
    if (policy === "off") return anonymous;
    const text =
      bearerOf(shown.header("authorization")) ?? (this.#isOpenTo(shown) ? undefined : shown.fromBrowser?.());
    if (text !== undefined) {
      const source = text.startsWith("cvl_") ? tokens : sources?.bearer;
      if (source !== undefined) return source(text);
    }
    const certified = sources?.certificate?.(shown.connection);
    if (certified !== undefined) return certified;
    if (this.#isOpenTo(shown)) return anonymous;
    if (text === undefined) return stranger;
    throw refused("TOKEN_MALFORMED", "the token does not begin with cvl_");
  }

  #isOpenTo(shown: Credentials): boolean {
    const { policy } = this.#parts;
    if (policy !== "proxied") return policy !== "everybody";
    return proxyHeaders.every((name) => shown.header(name) === undefined);
  }

  #pass(caller: Caller, shown: Credentials, { first, verb, reading }: Right): Pass {
    let pass = this.#passes.get(caller);
    if (pass === undefined) this.#passes.set(caller, (pass = new Pass(caller, this.#parts)));
    pass.demand(first);
    // A small body is read, so that the refusal can name its context.
    const isHopeless = verb !== undefined && !caller.scopes.some((scope) => scope.verb === verb);
    if (isHopeless && Number(shown.header("content-length")) > smallBodyBytes) pass.demand(onAll(verb));
    if (this.#parts.readLog === undefined) return pass;
    return (caller === anonymous ? pass.from({ address: () => addressOf(shown) }) : pass).reading(reading);
  }
}

function addressOf(shown: Credentials): string | undefined {
  return shown.address?.() ?? (shown.connection as { readonly remoteAddress?: string }).remoteAddress;
}

/** Returns the token of an Authorization header; undefined if it has another scheme. */
export function bearerOf(header: string | undefined): string | undefined {
  if (header === undefined) return undefined;
  return header.startsWith("Bearer ") || /^bearer /i.test(header) ? header.slice(7).trim() : undefined;
}
