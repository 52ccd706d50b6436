/**
 * Releases with tiny archives, in a folder and on loopback, for the tests of the install scripts.
 *
 * @module
 */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { projectRoot } from "../../scripts/steps/project.ts";
import { zipArchive } from "../../scripts/steps/zip.ts";
import { temporaryDirectory } from "../store/temporary-directory.ts";

const targets = [
  "linux-x64",
  "linux-arm64",
  "linux-x64-musl",
  "linux-arm64-musl",
  "darwin-x64",
  "darwin-arm64",
  "windows-x64",
];

export interface ReleaseMirror extends AsyncDisposable {
  /** Holds one folder `vVERSION` for each release. */
  readonly folder: string;
  /** Serves `folder` through a redirect, as GitHub does. */
  readonly url: string;
  /** Writes a release, and returns its folder. The executables are shell scripts that print their version and target, or run `body`. */
  publish(version: string, body?: string): Promise<string>;
}

export function releaseMirror(): ReleaseMirror {
  const root = temporaryDirectory();
  const server = Bun.serve({
    hostname: "127.0.0.1",
    port: 0,
    async fetch(request) {
      const { pathname, origin } = new URL(request.url);
      if (pathname.startsWith("/download/"))
        return Response.redirect(`${origin}${pathname.slice("/download".length)}`, 302);
      const file = Bun.file(`${root.path}${pathname}`);
      return (await file.exists()) ? new Response(file) : new Response("Not Found", { status: 404 });
    },
  });
  return {
    folder: root.path,
    url: `${server.url.origin}/download`,
    publish: async (version, body) => await writeRelease(`${root.path}/v${version}`, version, body),
    async [Symbol.asyncDispose]() {
      await server.stop(true);
      root[Symbol.dispose]();
    },
  };
}

async function writeRelease(folder: string, version: string, body?: string): Promise<string> {
  mkdirSync(folder);
  for (const target of targets) {
    const name = `converge-ledger-${version}-${target}`;
    const program = `#!/bin/sh\n${body ?? `echo "converge-ledger ${version} (${target})"`}\n`;
    if (target.startsWith("windows")) {
      const bytes = new TextEncoder().encode(program);
      const zip = zipArchive([{ path: `${name}/converge-ledger.exe`, bytes, mode: 0o755 }]);
      writeFileSync(`${folder}/${name}.zip`, zip);
    } else {
      const tar = new Bun.Archive({ [`${name}/LICENSE`]: "MIT", [`${name}/converge-ledger`]: program });
      writeFileSync(`${folder}/${name}.tar.gz`, Bun.gzipSync(await tar.bytes()));
    }
  }
  const sums = readdirSync(folder).map(
    (file) => `${Bun.CryptoHasher.hash("sha256", readFileSync(`${folder}/${file}`), "hex")}  ${file}\n`,
  );
  writeFileSync(`${folder}/SHA256SUMS`, sums.join(""));
  return folder;
}

/** Returns the text of an install script as a release ships it. */
export function releasedScript(
  name: "install.sh" | "install.ps1",
  version: string,
  releases: string,
): string {
  return readFileSync(`${projectRoot}/scripts/install/${name}`, "utf8")
    .replaceAll("@VERSION@", version)
    .replaceAll("@RELEASES@", releases);
}
