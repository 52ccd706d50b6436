import { X509Certificate } from "node:crypto";
import { readFile } from "node:fs/promises";
import tls from "node:tls";
import { expect, test } from "bun:test";
import type { Tls } from "../../../src/api/rpc/listeners.ts";
import { startListeners } from "../../support/ledger-listeners.ts";
import { append } from "../../support/ledger-world.ts";
import { canSign, selfSigned } from "../../support/self-signed.ts";
import { until } from "../../support/until.ts";

async function certificate(): Promise<Tls & { readonly fingerprint: string }> {
  using files = await selfSigned();
  const [cert, key] = await Promise.all([readFile(files.cert, "utf8"), readFile(files.key, "utf8")]);
  return { cert, key, fingerprint: new X509Certificate(cert).fingerprint256 };
}

/** Returns the fingerprint of the certificate that a new connection gets. */
function shownBy(port: number): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = tls.connect({ host: "127.0.0.1", port, rejectUnauthorized: false }, () => {
      resolve(socket.getPeerCertificate().fingerprint256);
      socket.destroy();
    });
    socket.on("error", reject);
  });
}

test.skipIf(!canSign)("new connections get a renewed certificate, and streams go on", async () => {
  const [first, second] = [await certificate(), await certificate()];
  await using server = await startListeners({ tls: first });
  const watch = await fetch(`https://127.0.0.1:${server.httpPort}/v1/contexts/c/watch`, {
    tls: { rejectUnauthorized: false },
  });
  const reader = watch.body?.getReader();
  expect(await shownBy(server.httpPort)).toBe(first.fingerprint);
  server.renew(second);
  await until("new connections get it", async () => (await shownBy(server.httpPort)) === second.fingerprint);
  await append(server.ledger, "c");
  let text = "";
  while (!text.includes("event: entry")) text += Buffer.from((await reader?.read())?.value ?? []).toString();
  await reader?.cancel();
  expect(text).toContain("id: 1-");
});
