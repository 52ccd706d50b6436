/**
 * Makes one page of `console/`, with its script and styles in it.
 *
 * @module
 */

import { smallerClient } from "./smaller-client.ts";

export interface ConsolePage {
  readonly html: string;
  /** Its Content-Security-Policy, which is in the page too, for a saved copy. */
  readonly policy: string;
}

const icon =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Cpath d='M2 3h12M2 8h12M2 13h7' stroke='%23168a7d' stroke-width='3'/%3E%3C/svg%3E";

export async function buildPage(): Promise<ConsolePage> {
  const [script, style] = await Promise.all([bundled("main.tsx"), bundled("main.css")]);
  const policy = [
    "default-src 'none'",
    `script-src ${hashSource(script)} 'wasm-unsafe-eval'`,
    `style-src ${hashSource(style)}`,
    "connect-src 'self'",
    "img-src blob: data:",
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join("; ");
  const html = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Converge Ledger</title>
<link rel="icon" href="${icon}">
<style>${style}</style>
<script type="module">${script}</script>
<body><noscript>The console needs JavaScript. /v1/contexts lists the contexts without it.</noscript></body>
</html>`;
  return { html, policy };
}

async function bundled(file: string): Promise<string> {
  const { outputs } = await Bun.build({
    entrypoints: [`${import.meta.dir}/../../console/${file}`],
    target: "browser",
    minify: true,
    plugins: [smallerClient],
    jsx: { runtime: "automatic", importSource: "preact", development: false },
  });
  const text = (await outputs[0]?.text()) ?? "";
  if (/<\/(?:script|style)|<!--|[\0\r]/i.test(text))
    throw new Error(`console/${file} has text that HTML would not pass on unchanged`);
  return text;
}

function hashSource(text: string): string {
  return `'sha256-${Bun.SHA256.hash(text, "base64")}'`;
}
