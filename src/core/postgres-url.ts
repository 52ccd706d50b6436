/**
 * The address of a PostgreSQL database, as libpq writes it. `URL` cannot read several hosts.
 * [Connection URIs](https://www.postgresql.org/docs/current/libpq-connect.html#LIBPQ-CONNSTRING-URIS)
 *
 * @module
 */

/** The parameters that are understood, each with the variable that gives it otherwise, and the values that it may have. */
const parameters = {
  host: ["PGHOST"],
  port: ["PGPORT"],
  user: ["PGUSER"],
  password: ["PGPASSWORD"],
  passfile: ["PGPASSFILE"],
  dbname: ["PGDATABASE"],
  sslmode: ["PGSSLMODE", "disable", "allow", "prefer", "require", "verify-ca", "verify-full"],
  sslrootcert: ["PGSSLROOTCERT"],
  sslcert: ["PGSSLCERT"],
  sslkey: ["PGSSLKEY"],
  channel_binding: ["PGCHANNELBINDING", "disable", "prefer", "require"],
  connect_timeout: ["PGCONNECT_TIMEOUT"],
  application_name: ["PGAPPNAME"],
  options: ["PGOPTIONS"],
  target_session_attrs: ["", "any", "read-write", "primary"],
  prepare: ["", "true", "false"],
  durable_storage: ["", "true", "false"],
} as const;

type Name = keyof typeof parameters;

/** How other drivers write the parameters above. Those win if both are given. */
const synonyms: ReadonlyMap<string, readonly [Name, string]> = new Map([
  ["ssl=true", ["sslmode", "require"]],
  ["ssl=1", ["sslmode", "require"]],
  ["ssl=false", ["sslmode", "disable"]],
  ["ssl=0", ["sslmode", "disable"]],
  ["pgbouncer=true", ["prepare", "false"]],
]);

/**
 * Parameters of libpq, other drivers and providers that have no effect here, as NAME or NAME=VALUE. None of them chooses the database
 * or protects the connection: such a parameter must not be ignored.
 */
const ignored: ReadonlySet<string> = new Set(
  `keepalives keepalives_idle keepalives_interval keepalives_count tcp_user_timeout client_encoding fallback_application_name
  load_balance_hosts sslcompression sslsni sslnegotiation gssencmode=disable gssencmode=prefer sslcertmode=allow
  schema currentSchema search_path connection_limit pool_timeout socket_timeout statement_cache_size pgbouncer=false
  pool_max_conns pool_min_conns pool_max_conn_lifetime pool_max_conn_idle_time uselibpqcompat supa`.split(
    /\s+/,
  ),
);

/** `host` and `port` are lists with commas; an IPv6 address has no brackets. */
export type PostgresParameters = Readonly<Partial<Record<Name, string>>>;

/** The remedy never repeats what may be a password. */
export type ParametersReading = { readonly value: PostgresParameters } | { readonly remedy: string };

const hostsMax = 16;
const form =
  "write it like postgres://USER@HOST:5432/DATABASE, with %XX for any of @ / ? # % in a name or password";

export function isPostgresUrl(text: string): boolean {
  return /^postgres(?:ql)?:\/\//i.test(text);
}

/** Returns what an address says; what it leaves out is taken from `env`. */
export function parsePostgresUrl(
  text: string,
  env: Readonly<Record<string, string | undefined>> = {},
): ParametersReading {
  const pairs = pairsOf(text.trim());
  if (pairs === undefined) return { remedy: form };
  const value: Partial<Record<Name, string>> = {};
  for (const [name, given] of pairs) {
    const synonym = synonyms.get(`${name}=${given}`);
    if (Object.hasOwn(parameters, name)) {
      if (given !== "") value[name as Name] = given;
    } else if (synonym !== undefined) value[synonym[0]] ??= synonym[1];
    else if (!ignored.has(name) && !ignored.has(`${name}=${given}`)) return { remedy: removal(name, text) };
  }
  for (const name of Object.keys(parameters) as Name[]) {
    const [variable, ...choices]: readonly [string, ...string[]] = parameters[name];
    const given = value[name] ?? env[variable] ?? "";
    if (given === "") continue;
    const wanted = wantedFor(name, given, choices);
    if (wanted !== undefined) return { remedy: `set ${name in value ? name : variable} to ${wanted}` };
    value[name] = given;
  }
  const [hosts = 1, ports = 1] = [value.host, value.port].map((list) => list?.split(",").length);
  if (hosts > hostsMax) return { remedy: `name at most ${hostsMax} hosts` };
  return ports === 1 || ports === hosts ? { value } : { remedy: "name one port, or one for each host" };
}

/** Returns who connects to which database, with libpq's defaults. */
export function loginOf(
  given: PostgresParameters,
  env: Readonly<Record<string, string | undefined>>,
): { username: string; database: string } {
  const { user: username = env["USER"] || "postgres", dbname: database = username } = given;
  return { username, database };
}

/** Returns the name of the database. Empty if the address is wrong. */
export function databaseOf(url: string, env: Readonly<Record<string, string | undefined>>): string {
  const reading = parsePostgresUrl(url, env);
  return "value" in reading ? loginOf(reading.value, env).database : "";
}

/** Returns the address of another database of the same server. The last of two equal parameters counts. */
export function withDatabase(url: string, name: string): string {
  return `${url}${url.includes("?") ? "&" : "?"}dbname=${encodeURIComponent(name)}`;
}

/** Returns any text without what may be a password, also if it is no address. */
export function withoutPassword(text: string): string {
  const unnamed = (part: string): string =>
    part.replace(/((?:pas+w?o?r?d?|pwd)\s*=)(?:.*?(?=&[a-z_]+=)|.*)/gis, "$1***");
  const scheme = /^\s*[a-z+:]*:\/\//i.exec(text)?.[0] ?? "";
  const colon = text.indexOf(":", scheme.length);
  const at = text.lastIndexOf("@");
  if (colon === -1 || colon > at) return unnamed(text);
  // After `password=` the @ may be a part of the password.
  const rest = unnamed(text.slice(0, at)) === text.slice(0, at) ? unnamed(text.slice(at)) : "";
  return `${unnamed(text.slice(0, colon))}:***${rest}`;
}

/** Names the parameter, unless it may be the rest of a password with an & in it. */
function removal(name: string, address: string): string {
  const others = `use no other parameters than ${Object.keys(parameters).join(", ")}`;
  const isShown = /^\w{1,64}$/.test(name) && new RegExp(`[?&]${name}=`).test(withoutPassword(address));
  return isShown ? `remove the parameter ${name}, which is not supported; ${others}` : others;
}

function pairsOf(text: string): (readonly [name: string, value: string])[] | undefined {
  const match = /^\w+:\/\/(?:([^/?#:]*)(?::([^/?#]*))?@)?([^/?#@]*)(?:\/([^/?#@]*))?(?:\?([^#]*))?$/.exec(
    text,
  );
  if (match === null || !isPostgresUrl(text)) return undefined;
  const [, user = "", password = "", places = "", dbname = "", query = ""] = match;
  const hosts = places.split(",").map((place) => /^(?:\[([\da-f:.]+)\]|([\w.%-]*))(?::(\d*))?$/i.exec(place));
  if (hosts.includes(null)) return undefined;
  const host = hosts.map((one) => one?.[1] ?? one?.[2]).join(",");
  const port = hosts.some((one) => one?.[3]) ? hosts.map((one) => one?.[3]).join(",") : "";
  const asked = query.split("&").flatMap((pair) => (pair === "" ? [] : [pair.split(/=(.*)/s)]));
  try {
    return [...Object.entries({ user, password, host, port, dbname }), ...asked].map(
      ([name = "", value = ""]) => [name, decodeURIComponent(value)],
    );
  } catch {
    return undefined;
  }
}

/** Returns what a parameter may be, if `given` is not that. */
function wantedFor(name: Name, given: string, choices: readonly string[]): string | undefined {
  const isNumber = (text: string, min: number, max: number): boolean =>
    /^\d{1,5}$/.test(text) && Number(text) >= min && Number(text) <= max;
  if (choices.length > 0 && !choices.includes(given)) return `one of ${choices.join(", ")}`;
  if (name === "port" && !given.split(",").every((port) => port === "" || isNumber(port, 1, 65_535)))
    return "a number from 1 to 65535";
  if (name === "connect_timeout" && !isNumber(given, 1, 100)) return "a number of seconds from 1 to 100";
  return given.includes("\0") ? "a text without zero bytes" : undefined;
}
