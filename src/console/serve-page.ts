/**
 * Answers with the console's page. Loaded when it is first asked for, so that it costs a start nothing.
 *
 * @module
 */

import { buildPage, type ConsolePage } from "./build-page.ts";

/**
 * Set in the executable, as JSON: the bundler would write an object out again after `typeof`. A server that runs from its source
 * builds the page itself.
 */
declare const BUILD_CONSOLE: string | undefined;

const { html, policy } =
  typeof BUILD_CONSOLE === "undefined" ? await buildPage() : (JSON.parse(BUILD_CONSOLE) as ConsolePage);
const gzipped = Bun.gzipSync(html, { level: 12, library: "libdeflate" });
const headers = {
  "content-type": "text/html; charset=utf-8",
  "content-security-policy": `${policy}; frame-ancestors 'none'`,
  "cross-origin-opener-policy": "same-origin",
  "x-content-type-options": "nosniff",
  "referrer-policy": "same-origin",
  "cache-control": "no-cache",
  vary: "accept-encoding",
  etag: `W/"${Bun.SHA256.hash(html, "hex").slice(0, 32)}"`,
};

export function servePage(request: Request): Response {
  if (request.headers.get("if-none-match") === headers.etag)
    return new Response(null, { status: 304, headers });
  if (!/\bgzip\b(?!\s*;\s*q=0(?:\.0*)?\s*(?:,|$))/i.test(request.headers.get("accept-encoding") ?? ""))
    return new Response(html, { headers });
  return new Response(gzipped, { headers: { ...headers, "content-encoding": "gzip" } });
}
