import { readFileSync } from "node:fs";
import { libFolder } from "../steps/lib.ts";
import type { Manifest } from "../steps/manifest.ts";

const importedPackage = /\b(?:from|import)\s*\(?"((?:@[^/"]+\/)?[^./"][^/"]*)/g;

/** Returns the dependencies that the JavaScript and the types in lib/ import. The others are the server's. */
export function clientDependencies({ dependencies }: Manifest): Record<string, string> {
  const files = [...new Bun.Glob("**/*.{js,ts}").scanSync({ cwd: libFolder, absolute: true })];
  const imports = files.flatMap((file) => [...readFileSync(file, "utf8").matchAll(importedPackage)]);
  const names = new Set(imports.map(([, name]) => name));
  return Object.fromEntries(Object.entries(dependencies).filter(([name]) => names.has(name)));
}
