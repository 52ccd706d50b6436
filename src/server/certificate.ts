import { createPrivateKey, type KeyObject, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { createSecureContext } from "node:tls";
import { ConfigError, type ConfigProblem, type ServerConfig } from "../system/config.ts";
import { asError, quote } from "../core/errors.ts";
import { asWritten } from "../core/text-file.ts";
import { readingFailure } from "../system/file-access.ts";
import { keyFileText } from "../system/replace-file.ts";
import type { Tls } from "../api/rpc/listeners.ts";
import type { Foundation } from "./foundation.ts";
import { type NamedFile, settingProblem } from "./rule-file.ts";

/**
 * Returns what the files of TLS held when they were last read, and calls `renewed` when that changes. Throws ConfigError if they
 * cannot be used now.
 */
export function followTls(
  { config, log, renewals }: Pick<Foundation, "config" | "log" | "renewals">,
  renewed: (tls: Tls) => void,
): () => Tls | undefined {
  renewals.follow({
    name: "certificate",
    paths: [config.tlsCert, config.tlsKey, config.tlsClientCa],
    renew() {
      const read = readTls(config);
      if (read === undefined || Bun.deepEquals(read, tls))
        return log.info("the certificate is the same as before");
      tls = read;
      const { subject, validTo } = new X509Certificate(read.cert);
      log.info("new connections get a new certificate", { subject, validTo });
      renewed(read);
    },
  });
  let tls = readTls(config);
  return () => tls;
}

/** Returns what the TLS settings name; undefined without them. Throws ConfigError if it cannot be read or used. */
export function readTls({ tlsCert, tlsKey, tlsClientCa }: Partial<ServerConfig>): Tls | undefined {
  if (tlsCert === undefined || tlsKey === undefined) return undefined;
  const problems: ConfigProblem[] = [];
  const cert = readPem({ ...certificateFile, path: tlsCert }, problems);
  const key = readPem({ ...keyFile, path: tlsKey }, problems);
  const ca =
    tlsClientCa === undefined ? undefined : readPem({ ...authoritiesFile, path: tlsClientCa }, problems);
  if (cert !== undefined && key !== undefined && problems.length === 0) {
    const problem = pairProblem(cert, key);
    if (problem === undefined) return { cert: cert.text, key: key.text, ...(ca && { ca: ca.parsed }) };
    problems.push(problem);
  }
  throw new ConfigError(problems);
}

interface PemFile<T> extends Omit<NamedFile, "path"> {
  readonly what: string;
  readonly remedy: string;
  parse(text: string): T;
}

const certificateFile: PemFile<X509Certificate> = {
  field: "tlsCert",
  flag: "--tls-cert",
  what: "a certificate in PEM",
  remedy: "name the file with -----BEGIN CERTIFICATE-----",
  parse: (text) => new X509Certificate(text),
};

const authoritiesFile: PemFile<readonly string[]> = {
  ...certificateFile,
  field: "tlsClientCa",
  flag: "--tls-client-ca",
  parse(text) {
    const blocks = text.match(/-----BEGIN CERTIFICATE-----[^-]*(?:-----END CERTIFICATE-----)?/g) ?? [text];
    return blocks.map((block) => new X509Certificate(block).toString());
  },
};

const keyFile: PemFile<KeyObject> = {
  field: "tlsKey",
  flag: "--tls-key",
  what: "a private key in PEM that needs no passphrase",
  remedy: "name the file with -----BEGIN PRIVATE KEY-----",
  parse: (text) => createPrivateKey(text),
};

interface Pem<T> extends NamedFile {
  readonly text: string;
  readonly parsed: T;
}

function readPem<T>(file: PemFile<T> & { path: string }, problems: ConfigProblem[]): Pem<T> | undefined {
  const { path, what, remedy } = file;
  let text: string;
  try {
    text = asWritten(keyFileText(readFileSync(path)));
  } catch (error) {
    const { why, remedy: permission = "name a file that the server may read" } = readingFailure(path, error);
    problems.push(settingProblem(file, `cannot read ${quote(path)} (${why})`, permission));
    return undefined;
  }
  try {
    return { ...file, text, parsed: file.parse(text) };
  } catch (error) {
    const why = asError(error).message;
    problems.push(settingProblem(file, `${quote(path)} is not ${what} (${why})`, remedy));
    return undefined;
  }
}

/** Tells why a certificate and a key cannot be used together, though each could be. */
function pairProblem(cert: Pem<X509Certificate>, key: Pem<KeyObject>): ConfigProblem | undefined {
  if (!cert.parsed.checkPrivateKey(key.parsed)) {
    const said = `${quote(key.path)} is not the key of the certificate ${quote(cert.path)}`;
    return settingProblem(key, said, "name the two that were made together");
  }
  try {
    // The rest of the chain, which only the listeners read.
    createSecureContext({ cert: cert.text, key: key.text });
    return undefined;
  } catch (error) {
    const said = `cannot use the chain in ${quote(cert.path)} (${asError(error).message})`;
    return settingProblem(cert, said, "name a file of whole certificates in PEM");
  }
}
