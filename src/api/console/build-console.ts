/**
 * Builds `console/`: a page that loads its modules when it needs them, and the verify page, which has all of its code in it.
 *
 * @module
 */

import { basename } from "node:path";
import { smallerClient } from "./smaller-client.ts";

export interface ConsolePage {
  readonly html: string;
  /** Its Content-Security-Policy, which is in the page too, for a saved copy. */
  readonly policy: string;
}

export interface BuiltConsole {
  readonly main: ConsolePage;
  readonly verify: ConsolePage;
  /** By their file names, which have a hash of the contents. */
  readonly modules: Readonly<Record<string, string>>;
}

/** Stands in the main page and its policy where each answer has a new nonce. */
export const nonceMark = "NONCE_OF_THE_ANSWER";

const icon =
  "data:image/svg+xml,%3Csvg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 16 16'%3E%3Cpath d='M2 3h12M2 8h12M2 13h7' stroke='%23168a7d' stroke-width='3'/%3E%3C/svg%3E";

/** Receives the bundler's report on the inputs of one bundle. */
type OnBundle = (metafile: Bun.BuildMetafile | undefined) => void;

export async function buildConsole(onBundle: OnBundle = () => {}): Promise<BuiltConsole> {
  const naming = { entry: "[name]-[hash].js", chunk: "[hash].js" };
  const outputs = await bundle("main.tsx", onBundle, { splitting: true, naming });
  const modules = Object.fromEntries(
    await Promise.all(outputs.map(async (output) => [basename(output.path), await output.text()] as const)),
  );
  const first = basename(outputs.find(({ kind }) => kind === "entry-point")?.path ?? "");
  const loader = await inlineText("loader.ts", onBundle, { define: { FIRST_MODULE: JSON.stringify(first) } });
  const verifier = await inlineText("verify-main.tsx", onBundle);
  const style = await inlineText("main.css", onBundle);
  return { main: pageOf(loader, style, nonceMark), verify: pageOf(verifier, style), modules };
}

/** The imports of a script inherit its nonce, and not its hash. The source 'self' would allow a stored payload as a script. */
function pageOf(script: string, style: string, nonce?: string): ConsolePage {
  const policy = [
    "default-src 'none'",
    `script-src ${nonce === undefined ? hashSource(script) : `'nonce-${nonce}'`} 'wasm-unsafe-eval'`,
    `style-src ${hashSource(style)}`,
    "connect-src 'self'",
    "img-src blob: data:",
    "base-uri 'none'",
    "form-action 'none'",
    "require-trusted-types-for 'script'",
    "trusted-types 'none'",
  ].join("; ");
  // The bundler's code preloads modules with the nonce of that element.
  const scriptTag =
    nonce === undefined
      ? '<script type="module">'
      : `<meta property="csp-nonce" nonce="${nonce}">\n<script type="module" nonce="${nonce}">`;
  const html = `<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta http-equiv="Content-Security-Policy" content="${policy}">
<meta name="viewport" content="width=device-width, initial-scale=1">
<title>Converge Ledger</title>
<link rel="icon" href="${icon}">
<style>${style}</style>
${scriptTag}${script}</script>
<body><noscript>The console needs JavaScript. /v1/contexts lists the contexts without it.</noscript></body>
</html>`;
  return { html, policy };
}

type BundleOptions = Pick<Bun.BuildConfig, "splitting" | "naming" | "define">;

async function bundle(
  file: string,
  onBundle: OnBundle,
  options: BundleOptions,
): Promise<Bun.BuildArtifact[]> {
  const { outputs, metafile } = await Bun.build({
    entrypoints: [`${import.meta.dir}/../../../console/${file}`],
    target: "browser",
    minify: true,
    metafile: true,
    plugins: [smallerClient],
    jsx: { runtime: "automatic", importSource: "preact", development: false },
    ...options,
  });
  onBundle(metafile);
  return outputs;
}

async function inlineText(file: string, onBundle: OnBundle, options: BundleOptions = {}): Promise<string> {
  const built = (await (await bundle(file, onBundle, options))[0]?.text()) ?? "";
  // End tags stand only in strings, where the backslash changes nothing.
  const text = built.replaceAll(/<\/(script|style)/gi, "<\\/$1");
  if (/<!--|[\0\r]/i.test(text))
    throw new Error(`console/${file} has text that HTML would not pass on unchanged`);
  return text;
}

function hashSource(text: string): string {
  return `'sha256-${Bun.SHA256.hash(text, "base64")}'`;
}
