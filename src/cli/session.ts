import type { Failure } from "../client/failure.ts";
import { refused } from "../core/reasons.ts";
import type { LogChoice } from "../client/integrity-calls.ts";
import type { LedgerClient } from "../client/ledger-client.ts";
import { LedgerError } from "../core/errors.ts";
import type { CliIo } from "./cli-io.ts";
import type { Credentials } from "./credentials.ts";
import { AccessError, Ended, interruptedExitCode, UnreachableError } from "./errors.ts";
import { tellRateLimit } from "./notices.ts";
import { type Flags, loadSettings } from "./options.ts";

/** What every command that talks to a server can be told. */
export interface SessionOptions extends Flags {
  readonly json?: boolean;
  /** As in the grammar of the command. */
  readonly takesLong?: boolean;
}

/** One command's connection to its server and to its terminal. */
export interface Session {
  readonly io: CliIo;
  readonly url: string;
  readonly timeoutMs: number;
  readonly json: boolean;
  /** Aborted when the user interrupts. */
  readonly signal: AbortSignal;
  readonly client: LedgerClient;
  /** For calls that `client` does not make. */
  readonly credentials: Credentials;
  readonly schemas: Schemas;
  readonly readFailure: (error: unknown) => Failure;
}

/** `args` begin with the command's name. */
export type CommandSession = Session & { readonly args: readonly string[] };

export type Schemas = typeof import("./schemas.ts");

/** Returns the log of a context, or the node's log of logs without one. */
export function logChoice(contextId: string | undefined): LogChoice {
  return contextId === undefined ? { nodeLog: true } : { contextId };
}

/** The server that a command calls, and how. */
export interface Target extends Pick<Session, "url" | "credentials"> {
  readonly timeoutMs: number;
}

/** Reads the settings of a command, and the files that they name. */
export async function loadTarget(io: CliIo, options: SessionOptions): Promise<Target> {
  const settings = await loadSettings(io, "client", options);
  const { loadCredentials, memoryTarget } = await import("./credentials.ts");
  const isDefault = settings.settings.some(
    ({ field, from }) => field.name === "timeoutMs" && from === "default",
  );
  const timeoutMs = options.takesLong && isDefault ? 3_600_000 : settings.config.timeoutMs;
  if (io.memory !== undefined) return { timeoutMs, ...(await memoryTarget(io.memory, settings)) };
  return { ...settings.config, timeoutMs, credentials: await loadCredentials(io, settings) };
}

/** Runs a command's work with a session, and returns what it does. Throws {@link UnreachableError} if no server answers. */
export async function withSession<Result>(
  io: CliIo,
  options: SessionOptions,
  work: (session: Session) => Promise<Result>,
  known?: Target,
): Promise<Result> {
  const target = known ?? (await loadTarget(io, options));
  const { url, timeoutMs, credentials } = target;
  // Loaded here, and not at the start, because help, serve and version need none of it.
  const [{ uncheckedClient }, { readFailure }, schemas] = await Promise.all([
    import("../client/ledger-client.ts"),
    import("../client/failure.ts"),
    import("./schemas.ts"),
  ]);
  const controller = new AbortController();
  const { signal } = controller;
  const forget = io.onInterrupt(() => {
    controller.abort(new Ended(interruptedExitCode));
    io.stdin.close();
  });
  const { json = false } = options;
  const onRetry = tellRateLimit({ io, json });
  const { token, fetch } = credentials;
  const client = uncheckedClient({
    url,
    token,
    fetch,
    timeoutMs,
    // The local memory passes to this process when the one that serves it ends.
    attemptsMax: io.memory === undefined ? 3 : 8,
    waitForRateLimits: true,
    onRetry,
  });
  const session = { io, url, timeoutMs, json, signal, client, credentials, schemas, readFailure };
  try {
    return await work(session);
  } catch (error) {
    const { reason, value } = readFailure(error);
    if (reason === "CONVERSATION_NOT_FOUND" && value !== undefined)
      await (await import("./similar-ids.ts")).suggestIds(session, value).catch(() => {});
    signal.throwIfAborted();
    throw await explained(error, io, target);
  } finally {
    forget();
    io.stdin.close();
  }
}

/** Adds to the error of a call what the user of a command can do about it. */
export async function explained(thrown: unknown, { env }: CliIo, target: Target): Promise<unknown> {
  // A port of the readers has translated the call's error.
  const isTranslated =
    thrown instanceof LedgerError && thrown.code === "PERMISSION_DENIED" && isCallError(thrown.cause);
  const error = isTranslated ? thrown.cause : thrown;
  if (!isCallError(error)) return error;
  const failure = (await import("../client/failure.ts")).readFailure(error);
  const address = { url: target.url, env };
  const { reason, message, remedy = "", httpStatus } = failure;
  if (httpStatus !== undefined) return UnreachableError.foreign(address, { message, remedy }, failure);
  if (reason === "UNREACHABLE") return UnreachableError.silent(address, error);
  if (["UNAUTHENTICATED", "PERMISSION_DENIED"].includes(failure.code))
    return new AccessError(target.credentials.hint, error);
  // The server's own errors have reasons of their own.
  return reason === "DEADLINE_EXCEEDED" ? tooLate(target.timeoutMs, error) : error;
}

function tooLate(timeoutMs: number, cause: Error): LedgerError {
  const facts = { field: "--timeout-ms", limit: timeoutMs, remedy: "allow more time with --timeout-ms" };
  const message = `no answer came within ${timeoutMs} ms, but the request may still take effect`;
  return refused("DEADLINE_EXCEEDED", message, { ...facts }, { cause });
}

/** Tells whether a call threw this, without loading what calls are made with. */
export function isCallError(error: unknown): error is Error {
  return error instanceof Error && error.name === "ConnectError";
}
