/**
 * From an address, the `PG*` variables and files to what the client needs for each host.
 *
 * @module
 */

import { SQL } from "bun";
import { existsSync, readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import type { ConnectionOptions } from "node:tls";
import { defined } from "../../../core/defined.ts";
import { loginOf, parsePostgresUrl, type PostgresParameters } from "../../../core/postgres-url.ts";
import { asWritten, decodeTextFile } from "../../../core/text-file.ts";
import { readingFailure } from "../../../system/file-access.ts";
import { StoreOpenError } from "../sqlite-failure.ts";
import { CommitClient, type CommitClientOptions } from "./commit-client.ts";

export interface PostgresAddress {
  readonly url: string;
  /** Wins over every other password. */
  readonly passwordFile?: string | undefined;
  readonly env: Readonly<Record<string, string | undefined>>;
}

/** Ways of connecting that are used only with a host that needs them. */
export interface Fallbacks {
  readonly omitsTls?: boolean;
  /** Settings for the session, as startup parameters. Poolers refuse those. */
  readonly settings?: Readonly<Record<string, string>>;
}

export interface Endpoint {
  /** HOST:PORT. */
  readonly name: string;
  readonly connectMs: number;
  /** The operator vouches that commits are kept without fsync. */
  readonly hasDurableStorage: boolean;
  /** True if a connection that fails with TLS may be tried without. */
  readonly mayOmitTls: boolean;
  with(fallbacks: Fallbacks): Endpoint;
  /** Returns a client of one connection. Reads the files anew, so that they can be renewed. Throws StoreOpenError. */
  client(onClose: () => void): SQL;
  /** Likewise, for statements that wait for standbys. */
  commitClient(onClose: () => void): CommitClient;
}

/** Enough for a bundle of all public authorities. */
const fileBytesMax = 4 * 1024 * 1024;

/** Throws StoreOpenError. */
export function endpointsOf({ url, passwordFile, env }: PostgresAddress): Endpoint[] {
  const reading = parsePostgresUrl(url, env);
  if ("remedy" in reading) throw new StoreOpenError("io", `Cannot use the database: ${reading.remedy}`);
  const given = reading.value;
  const { username, database } = loginOf(given, env);
  const {
    options,
    application_name = "converge-ledger",
    sslmode = "prefer",
    channel_binding = "disable",
  } = given;
  const passfile = given.passfile ?? join(env["HOME"] ?? "/", ".pgpass");
  const connectionTimeout = Number(given.connect_timeout ?? 5);
  const ports = (given.port ?? "").split(",");
  const isTlsOptional =
    (sslmode === "prefer" || sslmode === "allow") &&
    given.sslrootcert === undefined &&
    channel_binding !== "require";
  return (given.host ?? "").split(",").map((named, index) => {
    const host = named || "localhost";
    const port = Number((ports[index] ?? ports[0]) || 5432);
    const isSocket = host.startsWith("/");
    const password = (): string => {
      if (passwordFile !== undefined)
        return textOf("--store-password-file", passwordFile).replace(/^\n+|\n+$/g, "");
      return (
        given.password ?? passwordIn(passfile, [isSocket ? "localhost" : host, `${port}`, database, username])
      );
    };
    const client = ({ omitsTls, settings }: Fallbacks, onclose: () => void): SQL => {
      const mode = omitsTls ? "disable" : sslmode;
      // Without an address of its own the client would fill in from DATABASE_URL, which is another program's.
      return new SQL(`postgres://localhost/?sslmode=${mode}&channel_binding=${channel_binding}`, {
        ...(isSocket ? { path: host } : { hostname: host, ...tlsOf({ ...given, sslmode: mode }) }),
        port,
        username,
        database,
        password: password(),
        connectionTimeout,
        onclose,
        max: 1,
        bigint: true,
        prepare: given.prepare !== "false",
        connection: { ...settings, ...defined({ application_name, options }) },
      });
    };
    const commitClient = ({ omitsTls, settings }: Fallbacks, onClose: () => void): CommitClient => {
      const mode = omitsTls || isSocket ? "disable" : sslmode;
      const { tls } = tlsOf({ ...given, sslmode: mode });
      return new CommitClient(
        {
          host,
          port,
          username,
          database,
          tls: mode !== "disable" && (tls ?? (mode === "require" ? "require" : "prefer")),
          connectSeconds: connectionTimeout,
          password: password(),
          channelBinding: channel_binding as CommitClientOptions["channelBinding"],
          prepare: given.prepare !== "false",
          settings: { ...settings, ...defined({ application_name, options }) },
        },
        onClose,
      );
    };
    const endpoint = (fallbacks: Fallbacks): Endpoint => ({
      name: host.includes(":") ? `[${host}]:${port}` : `${host}:${port}`,
      connectMs: 1000 * connectionTimeout,
      hasDurableStorage: given.durable_storage === "true",
      mayOmitTls: isTlsOptional && !isSocket && fallbacks.omitsTls !== true,
      client: (onClose) => client(fallbacks, onClose),
      commitClient: (onClose) => commitClient(fallbacks, onClose),
      with: (more) => endpoint({ ...fallbacks, ...more }),
    });
    return endpoint({});
  });
}

/** The options that both clients take. */
type TlsOptions = Pick<ConnectionOptions, "rejectUnauthorized" | "checkServerIdentity"> &
  Partial<Record<"ca" | "cert" | "key", string>>;

function tlsOf({ sslmode, sslrootcert, sslcert, sslkey }: PostgresParameters): { tls?: TlsOptions } {
  const verifies = sslmode === "verify-ca" || sslmode === "verify-full" || sslrootcert !== undefined;
  if (sslmode === "disable" || (!verifies && sslcert === undefined)) return {};
  if ((sslcert === undefined) !== (sslkey === undefined))
    throw new StoreOpenError("io", "sslcert and sslkey need each other; give both, or neither");
  const tls: TlsOptions = { rejectUnauthorized: verifies };
  if (sslrootcert !== undefined && sslrootcert !== "system") tls.ca = textOf("sslrootcert", sslrootcert);
  if (sslcert !== undefined) tls.cert = textOf("sslcert", sslcert);
  if (sslkey !== undefined) tls.key = textOf("sslkey", sslkey);
  // A public authority vouches for anybody, so with those the name is compared in every mode.
  if (tls.ca !== undefined && sslmode !== "verify-full") tls.checkServerIdentity = () => undefined;
  return { tls };
}

/** [The password file](https://www.postgresql.org/docs/current/libpq-pgpass.html) */
function passwordIn(path: string, wanted: readonly string[]): string {
  if (!existsSync(path)) return "";
  for (const line of textOf("passfile", path).split("\n")) {
    const fields = [...line.matchAll(/((?:\\.|[^\\:])*)(?::|\\?$)/g)].map(([, field = ""]) => field);
    const plain = fields.map((field) => field.replaceAll(/\\(.)/g, "$1"));
    if (wanted.every((value, i) => fields[i] === "*" || plain[i] === value)) return plain[4] ?? "";
  }
  return "";
}

function textOf(setting: string, path: string): string {
  const refusal = (why: string): StoreOpenError => new StoreOpenError("io", `${setting} ${path} ${why}`);
  let bytes: Uint8Array | undefined;
  try {
    const stat = statSync(path);
    if (stat.isFile() && stat.size <= fileBytesMax) bytes = readFileSync(path);
  } catch (error) {
    const { why, remedy = "name a file that can be read" } = readingFailure(path, error);
    throw refusal(`cannot be read: ${why}; ${remedy}`);
  }
  if (bytes === undefined)
    throw refusal(`is not a regular file of at most ${fileBytesMax} bytes; name one that is`);
  try {
    return asWritten(decodeTextFile(bytes));
  } catch {
    throw refusal("is not in UTF-8 or UTF-16; save it as UTF-8");
  }
}
