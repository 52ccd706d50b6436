/**
 * Answers with the console's pages and modules. Loaded when one is first asked for, so that it costs a start nothing.
 *
 * @module
 */

import { buildConsole, type BuiltConsole, type ConsolePage, nonceMark } from "./build-console.ts";

/**
 * Set in the executable, as JSON: the bundler would write an object out again after `typeof`. A server that runs from its source
 * builds the console itself.
 */
declare const BUILD_CONSOLE: string | undefined;

interface ServedFile {
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
  gzipped?: Uint8Array<ArrayBuffer>;
}

const built =
  typeof BUILD_CONSOLE === "undefined" ? await buildConsole() : (JSON.parse(BUILD_CONSOLE) as BuiltConsole);
const modulesPath = "/console/modules/";
const verifyPage = pageFile(built.verify);
const modules = new Map(Object.entries(built.modules).map(([name, text]) => [name, moduleFile(text)]));

export function servePage(request: Request): Response {
  const file = fileAt(new URL(request.url).pathname);
  if (file === undefined)
    return new Response("This version of the console has no such module.\n", { status: 404 });
  const { text, headers } = file;
  if (request.headers.get("if-none-match") === headers["etag"])
    return new Response(null, { status: 304, headers });
  if (!/\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i.test(request.headers.get("accept-encoding") ?? ""))
    return new Response(text, { headers });
  file.gzipped ??= Bun.gzipSync(text, { level: 9, library: "libdeflate" });
  return new Response(file.gzipped, { headers: { ...headers, "content-encoding": "gzip" } });
}

function fileAt(path: string): ServedFile | undefined {
  if (path.startsWith(modulesPath)) return modules.get(path.slice(modulesPath.length));
  if (path === "/console/verify") return verifyPage;
  const nonce = crypto.getRandomValues(new Uint8Array(18)).toBase64();
  const { html, policy } = built.main;
  return pageFile({ html: html.replaceAll(nonceMark, nonce), policy: policy.replace(nonceMark, nonce) });
}

function pageFile({ html, policy }: ConsolePage): ServedFile {
  return servedFile(html, {
    "content-type": "text/html; charset=utf-8",
    "content-security-policy": `${policy}; frame-ancestors 'none'`,
    "cross-origin-opener-policy": "same-origin",
    "referrer-policy": "same-origin",
    "cache-control": "no-cache",
  });
}

function moduleFile(text: string): ServedFile {
  return servedFile(text, {
    "content-type": "text/javascript; charset=utf-8",
    "cache-control": "max-age=31536000, immutable",
  });
}

function servedFile(text: string, headers: ServedFile["headers"]): ServedFile {
  const etag = `W/"${Bun.SHA256.hash(text, "hex").slice(0, 32)}"`;
  return {
    text,
    headers: { ...headers, "x-content-type-options": "nosniff", vary: "accept-encoding", etag },
  };
}
