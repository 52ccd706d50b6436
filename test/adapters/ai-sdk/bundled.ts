import { temporaryDirectory } from "../../store/temporary-directory.ts";
import { linkPackages } from "../../support/linked-packages.ts";

/** Returns one script for browsers, from a module that imports this package and the frameworks. */
export async function bundled(source: string): Promise<string> {
  using folder = temporaryDirectory();
  await linkPackages(folder.path);
  await Bun.write(`${folder.path}/entry.js`, source);
  return await Bun.$`${process.execPath} build --format iife entry.js`.cwd(folder.path).text();
}
