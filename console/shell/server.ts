/**
 * The server that the page came from, and who is looking. The token is exchanged for a cookie that scripts cannot read, unless
 * a proxy signs people in and adds their token to each request.
 *
 * @module
 */

import { signal } from "@preact/signals";
import { type Failure, readFailure } from "../../src/client/failure.ts";
import {
  uncheckedClient,
  type LedgerClient,
  type LedgerClientOptions,
} from "../../src/client/ledger-client.ts";
import { asError } from "../../src/core/errors.ts";
import type { WhoAmIResponse } from "../../src/gen/converge/ledger/v1/access_pb.ts";
import { basePath, isSavedCopy } from "./router.ts";
import { viewReader } from "./view-reader.ts";

export const serverUrl = isSavedCopy ? "" : location.origin + basePath;

/** Why the server does not answer; empty while it does. */
export const outage = signal("");
/** Undefined until the server has said it, and while calls are refused. */
export const caller = signal<WhoAmIResponse | undefined>(undefined);
/** Set while calls are refused: where to sign in, and why the last token does not count, or empty. */
export const signInWanted = signal<{ readonly at: "ledger" | "proxy"; readonly why: string } | undefined>(
  undefined,
);

/** Whether a proxy added the token of the last caller; undefined before the first. */
let hadProxyToken: boolean | undefined;

/** What src/api/console/smaller-client.ts leaves in the page. */
type Client = Omit<
  LedgerClient,
  | "consume"
  | "groups"
  | "erase"
  | "compact"
  | "put"
  | "putBatch"
  | "read"
  | "eraseValue"
  | "exportUser"
  | "watchAll"
  | "latest"
  | "scan"
  | "membership"
  | "prices"
> & {
  readonly membership: Pick<LedgerClient["membership"], "members">;
};

/** Like fetch. The ledger redirects none of the page's requests, so a redirection leads to a proxy's sign-in, and counts as a 401. */
export async function fetchFromServer(input: string | URL | Request, init?: RequestInit): Promise<Response> {
  const answer = await fetch(input, { ...init, redirect: "manual" });
  return answer.type === "opaqueredirect" ? new Response(null, { status: 401 }) : answer;
}

/** Until then a call is being repeated that the server has refused. Other calls may succeed meanwhile, as when a node is down. */
let refusedUntilMs = 0;
/** An attempt may wait so long for a node. After as long, the server counts as silent. */
const patienceMs = 10_000;

const connection = {
  url: serverUrl,
  fetch: fetchFromServer,
  // With a function, a stream that ends with its token is opened again: a proxy may have refreshed the token.
  token: () => undefined,
  onRetry: ({ message, reason }, delayMs) => {
    outage.value = message;
    refusedUntilMs = reason === "UNREACHABLE" ? 0 : performance.now() + delayMs + patienceMs;
  },
  interceptors: [
    (next) => async (request) => {
      const answer = await next(request);
      if (performance.now() > refusedUntilMs) outage.value = "";
      return answer;
    },
  ],
} satisfies LedgerClientOptions;

/** Repeats calls until they are aborted, so a restart of the server is a pause. */
export const ledger: Client = uncheckedClient({ ...connection, retryMs: Infinity, readYourWrites: false });

export const readView = viewReader({ ...connection, isHidden: () => document.hidden });

/** Returns what to tell about a failure. If the sign-in has ended, the page asks for another. */
export function explain(error: unknown): string {
  const failure = readFailure(error);
  const { code, message, remedy } = failure;
  if (error instanceof Error && error.name !== "ConnectError") return error.message;
  outage.value = "";
  if (code === "UNAUTHENTICATED") wantSignIn(failure);
  return remedy === undefined || message.includes(remedy) ? message : `${message}; ${remedy}`;
}

function wantSignIn({ reason, message, field, httpStatus }: Failure): void {
  const isProxyAnswer = httpStatus !== undefined;
  const hasToken = !isProxyAnswer && reason !== "TOKEN_MISSING";
  // The page's cookie ends with its token, so after a reload only a proxy can have sent an issuer's expired token.
  const at = isProxyAnswer || (hasToken && (hadProxyToken ?? field === "exp")) ? "proxy" : "ledger";
  if (signInWanted.peek()?.at !== at) signInWanted.value = { at, why: hasToken ? message : "" };
  caller.value = undefined;
}

/** Tells if the caller has a scope, such as `operate` or `append:agents/42`. The server decides; this only hides what would fail. */
export function may(wanted: string): boolean {
  const covers = (scope: string): boolean =>
    scope.endsWith("*") ? wanted.startsWith(scope.slice(0, -1)) : scope === wanted;
  return caller.value?.scopes.some(covers) === true;
}

export function mayMonitor(): boolean {
  return may("monitor") || may("operate");
}

let signIns = 0;

export async function identify(signal: AbortSignal): Promise<void> {
  const before = signIns;
  // A paused server refuses no call.
  const silence = setTimeout(() => (outage.value ||= "it does not answer"), patienceMs);
  try {
    caller.value = await ledger.access.whoAmI({ signal });
    hadProxyToken = caller.value.hasBearerHeader;
    signInWanted.value = undefined;
  } catch (error) {
    // A call that began before a sign-in did not have its cookie.
    if (signIns !== before) return;
    const failure = readFailure(error);
    // A proxy's 403 for another call may be a firewall's rule about that call alone.
    if (failure.httpStatus === 403) wantSignIn(failure);
    throw error;
  } finally {
    clearTimeout(silence);
  }
}

export async function signIn(token: string): Promise<void> {
  if (!/^[\x21-\x7e]+$/.test(token))
    throw new Error("A token has no spaces or special characters: paste it again, alone.");
  await textOf("/v1/session", { method: "POST", headers: { authorization: `Bearer ${token}` } });
  signIns += 1;
  try {
    await identify(AbortSignal.timeout(30_000));
  } catch (cause) {
    if (readFailure(cause).reason !== "TOKEN_MISSING") throw cause;
    throw new Error(
      "The token is right, but the browser did not keep the cookie: allow cookies for this address.",
      { cause },
    );
  }
}

export async function signOut(): Promise<void> {
  try {
    await textOf("/v1/session", { method: "DELETE" });
  } catch (cause) {
    // The ledger's own 401 means that the session has ended already. A proxy's has kept the request from the ledger.
    if (!(cause instanceof RouteError && cause.status === 401 && cause.isFromLedger))
      throw new Error(
        `You are still signed in. Try again, or have your token revoked. ${asError(cause).message}`,
        { cause },
      );
  }
  // Nothing that was read stays in memory.
  location.reload();
}

class RouteError extends Error {
  readonly status: number;
  readonly isFromLedger: boolean;

  constructor(path: string, status: number, detail: string | undefined) {
    super(detail ?? `${path} is answered with status ${status}.`);
    this.status = status;
    this.isFromLedger = detail !== undefined;
  }
}

/** Returns the answer of a plain route, if its status is good or `alsoStatus`. */
export async function textOf(path: string, init: RequestInit, alsoStatus?: number): Promise<string> {
  const answer = await fetchFromServer(serverUrl + path, {
    signal: AbortSignal.timeout(30_000),
    ...init,
  }).catch((cause: unknown) => {
    throw new Error("The server does not answer.", { cause });
  });
  if (answer.ok || answer.status === alsoStatus) return await answer.text();
  const problem = (await answer.json().catch(() => ({}))) as { readonly detail?: string };
  throw new RouteError(path, answer.status, problem.detail);
}
