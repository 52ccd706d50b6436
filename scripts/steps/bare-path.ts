import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";

/** The programs that tests may use without a check: Node, git, a shell and its basic commands. */
const basicPrograms =
  `node npm npx git sh bash env awk base64 basename cat chmod cmp cp cut date dd diff dirname du find grep gzip head id kill ln ls
  mkdir mkfifo mktemp mv printf ps readlink rm sed seq sleep sort stat tail tar tee test touch tr true uname uniq wc xargs`.split(
    /\s+/,
  );

/** Returns a PATH as on a machine without any peer. Disposing of it removes its folder. */
export function barePath(): { readonly PATH: string } & Disposable {
  const folder = mkdtempSync(`${tmpdir()}/converge-ledger-path-`);
  for (const name of basicPrograms) {
    const program = Bun.which(name);
    if (program !== null) symlinkSync(program, `${folder}/${name}`);
  }
  return { PATH: folder, [Symbol.dispose]: () => rmSync(folder, { recursive: true }) };
}
