export type LogLevel = "debug" | "info" | "warn" | "error";

/** Data of one line. An Error becomes its name and message, a bigint its digits, bytes their count. */
export type LogFields = Readonly<Record<string, unknown>>;

/**
 * Structured log lines. Logging never throws and never waits.
 *
 * `message` is a constant sentence, so that lines can be counted and searched by it; what varies goes
 * into `fields`. At info and above neither holds payloads, keys, metadata, or anything else a client
 * chooses, context ids included: logs travel further than the data. Damage and warnings of retention are the
 * exceptions, because the operator must know where. At debug context ids are allowed, payloads are not.
 * The lines of `--log-reads` go to `audit`.
 */
export interface Log {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** Set on the log of a server's process. */
  readonly audit?: AuditLog;
}

/** Lines that the operator has asked for by a setting. They hold ids, are written at every level, and are never dropped. */
export interface AuditLog {
  write(message: string, fields: LogFields): void;
  /** True while so many lines wait for the reader of the log that what causes them must stop. */
  isBackedUp(): boolean;
}

/** What somebody should look after. */
export interface Notice {
  /** False if the server is not ready because of it; true if it works all the same. */
  readonly ok: boolean;
  /** What is wrong and what to do, without client data. */
  readonly detail: string;
}

/** Where parts of the server say what somebody should look after: it shows in `/readyz` and in the log. */
export interface Notices {
  /** Says that something is wrong, or still is; cheap enough to be called each time it is noticed. */
  raise(name: string, notice: Notice): void;
  /** Says that it is over, if it was. */
  clear(name: string): void;
}
