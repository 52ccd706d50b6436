/** A certificate that was renewed in its files is shown, and nobody loses a call by it. */

import { describe, expect, setDefaultTimeout, test } from "bun:test";
import { X509Certificate } from "node:crypto";
import { copyFile } from "node:fs/promises";
import { connect } from "node:tls";
import { temporaryDirectory } from "../store/temporary-directory.ts";
import { canSign, selfSigned } from "../support/self-signed.ts";
import { type ServerProcess, startServerProcess } from "../support/server-process.ts";
import { patienceMs, until } from "../support/until.ts";

setDefaultTimeout(4 * patienceMs);

describe.skipIf(!canSign)("a renewed certificate (needs openssl)", () => {
  test("is shown on both ports while calls go on; one that cannot be used changes nothing but /readyz", async () => {
    using directory = temporaryDirectory();
    using first = await selfSigned();
    using second = await selfSigned();
    const files = { cert: `${directory.path}/cert.pem`, key: `${directory.path}/key.pem` };
    const install = async ({ cert, key }: typeof files): Promise<string> => {
      await Promise.all([copyFile(cert, files.cert), copyFile(key, files.key)]);
      return new X509Certificate(await Bun.file(cert).text()).fingerprint256;
    };
    const before = await install(first);
    await using server = await startServerProcess({
      flags: ["--tls-cert", files.cert, "--tls-key", files.key],
    });
    expect(await shown(server)).toEqual([before, before]);
    const calls = callUntilStopped(server);
    await until("calls are answered", () => calls.answered() > 50);

    const after = await install(second);
    // For a moment some connections get the old one.
    const isNew = async (): Promise<boolean> =>
      (await shown(server)).every((fingerprint) => fingerprint === after);
    await until("both ports show the new one", isNew);
    const soFar = calls.answered();
    await until("calls are still answered", () => calls.answered() > soFar + 50);
    expect(await calls.stop()).toEqual([]);

    await Bun.write(files.key, "no key");
    server.signal("SIGHUP");
    const readyz = async (): Promise<string> =>
      (await fetch(`${server.url}/readyz?verbose`, { tls: { rejectUnauthorized: false } })).text();
    await until("/readyz says so", async () => (await readyz()).includes("--tls-key"));
    await until("both ports still show the new one", isNew);
    await install(second);
    server.signal("SIGHUP");
    await until("/readyz is content", async () => !(await readyz()).includes("--tls-key"));
  });
});

/** Returns the fingerprints of what the gRPC and the HTTP port show. */
async function shown({ grpcPort, httpPort }: ServerProcess): Promise<readonly string[]> {
  return await Promise.all(
    [grpcPort, httpPort].map(async (port) => {
      const { promise, resolve, reject } = Promise.withResolvers<string>();
      const socket = connect({ host: "127.0.0.1", port, rejectUnauthorized: false, ALPNProtocols: ["h2"] });
      socket.once("error", reject);
      socket.once("secureConnect", () => resolve(socket.getPeerCertificate().fingerprint256));
      try {
        return await promise;
      } finally {
        socket.destroy();
      }
    }),
  );
}

/** Calls over connections that are kept; `stop` returns what failed. */
function callUntilStopped({ url }: ServerProcess): {
  answered(): number;
  stop(): Promise<readonly string[]>;
} {
  const failures: string[] = [];
  let answered = 0;
  let isStopped = false;
  const callers = Array.from({ length: 4 }, async () => {
    while (!isStopped) {
      try {
        const answer = await fetch(`${url}/healthz`, { tls: { rejectUnauthorized: false } });
        await answer.text();
        answered += 1;
      } catch (error) {
        failures.push(String(error));
      }
    }
  });
  const stop = async (): Promise<readonly string[]> => {
    isStopped = true;
    await Promise.all(callers);
    return failures;
  };
  return { answered: () => answered, stop };
}
