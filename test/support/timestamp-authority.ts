import { join } from "node:path";
import { temporaryDirectory } from "../store/temporary-directory.ts";

/** Tests that need an authority are skipped by name where there is no openssl. */
export const hasOpenssl = Bun.which("openssl") !== null;

export interface AuthorityOptions {
  /** Of the signer. */
  readonly key?: "ec" | "rsa";
  /** Of the signature. */
  readonly digest?: string;
  /** Of the signer's certificate; sha1 gives version 1 of that attribute. */
  readonly certificateDigest?: string;
  /** The extensions of each certificate between the root and the signer, from the root down. */
  readonly intermediates?: readonly string[];
  /** Such as `secs:1, millisecs:500`. Without it, the time of a stamp is the clock's, in milliseconds. */
  readonly accuracy?: string;
}

export interface Authority extends AsyncDisposable {
  readonly url: string;
  /** The root, as PEM. Beside it are signer.pem and signer.key. */
  readonly caFile: string;
  /** How many have come over HTTP. */
  requests(): number;
  stamp(request: Uint8Array): Promise<Uint8Array>;
}

/** Returns what openssl writes. Throws what it says if it fails. */
export async function openssl(
  directory: string,
  args: readonly string[],
  input: Uint8Array = new Uint8Array(),
): Promise<Uint8Array> {
  const child = Bun.spawn(["openssl", ...args], { cwd: directory, stdin: input, stderr: "pipe" });
  const [output, report, exitCode] = await Promise.all([
    new Response(child.stdout).arrayBuffer(),
    new Response(child.stderr).text(),
    child.exited,
  ]);
  if (exitCode !== 0) throw new Error(`openssl ${args.join(" ")}: ${report}`);
  return new Uint8Array(output);
}

/** Makes `<name>.pem`, valid for two days from now, and `<name>.key`. Without an issuer it is its own. */
export async function makeCertificate(
  directory: string,
  name: string,
  extensions: string,
  issuer?: string,
  key: AuthorityOptions["key"] = "ec",
): Promise<void> {
  await Bun.write(
    join(directory, `${name}.cnf`),
    `[req]\ndistinguished_name=dn\n[dn]\n[own]\n${extensions}\n`,
  );
  await openssl(directory, [
    ...["req", "-x509", "-config", `${name}.cnf`, "-extensions", "own", "-nodes", "-days", "2"],
    ...["-newkey", ...(key === "rsa" ? ["rsa:2048"] : ["ec", "-pkeyopt", "ec_paramgen_curve:P-256"])],
    ...(issuer === undefined ? [] : ["-CA", `${issuer}.pem`, "-CAkey", `${issuer}.key`]),
    ...["-subj", `/O=Test/CN=${name}`, "-keyout", `${name}.key`, "-out", `${name}.pem`],
  ]);
}

/** Starts an RFC 3161 authority on loopback, made of `openssl ts -reply`. Its name is `O=Test, CN=signer`. */
export async function startAuthority(options: AuthorityOptions = {}): Promise<Authority> {
  const { key, digest = "sha256", certificateDigest = "sha256", intermediates = [], accuracy } = options;
  const directory = temporaryDirectory();
  const { path } = directory;
  await makeCertificate(path, "root", "basicConstraints=critical,CA:true");
  let issuer = "root";
  let chain = "";
  for (const [index, extensions] of intermediates.entries()) {
    await makeCertificate(path, `intermediate${index}`, extensions, issuer);
    issuer = `intermediate${index}`;
    chain += await Bun.file(join(path, `${issuer}.pem`)).text();
  }
  await makeCertificate(path, "signer", "extendedKeyUsage=critical,timeStamping", issuer, key);
  await Bun.write(join(path, "chain.pem"), chain);
  const settings = [
    ...["[tsa]", "default_tsa=own", "[own]", "serial=serial", "default_policy=1.2.3.4"],
    ...["signer_cert=signer.pem", "signer_key=signer.key", `signer_digest=${digest}`],
    ...["digests=sha256,sha512", `ess_cert_id_alg=${certificateDigest}`, "clock_precision_digits=3"],
    chain === "" ? "" : "certs=chain.pem",
    accuracy === undefined ? "" : `accuracy=${accuracy}`,
  ];
  await Bun.write(join(path, "tsa.cnf"), `${settings.join("\n")}\n`);

  // One at a time: they share the file of serial numbers.
  let last: Promise<unknown> = Promise.resolve();
  function stamp(request: Uint8Array): Promise<Uint8Array> {
    const response = last.then(async () => {
      await Bun.write(join(path, "request.tsq"), request);
      return openssl(path, ["ts", "-reply", "-config", "tsa.cnf", "-queryfile", "request.tsq"]);
    });
    last = Promise.allSettled([response]);
    return response;
  }

  let requests = 0;
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request: Request): Promise<Response> {
      requests++;
      if (request.method !== "POST") return new Response(null, { status: 405 });
      if (request.headers.get("content-type") !== "application/timestamp-query")
        return new Response(null, { status: 415 });
      const response = await stamp(new Uint8Array(await request.arrayBuffer()));
      return new Response(response.slice(), { headers: { "content-type": "application/timestamp-reply" } });
    },
  });
  return {
    url: server.url.href,
    caFile: join(path, "root.pem"),
    requests: () => requests,
    stamp,
    async [Symbol.asyncDispose](): Promise<void> {
      await server.stop(true);
      await last;
      directory[Symbol.dispose]();
    },
  };
}
