/**
 * The Python environments of the recorders. A line `# Python 3.14: REASON` in a lock file asks for that version.
 *
 * @module
 */

import { ensureEnvironment, programOf, uv } from "../steps/python-environment.ts";
import { pythonFolder } from "../steps/python-project.ts";
import { outputOf } from "../steps/run.ts";

/** Returns the path of a Python with the packages that some files pin. It installs them on first use. */
export async function pythonWith(name: string, lockFiles: readonly string[]): Promise<string> {
  const pins = (await Promise.all(lockFiles.map((file) => Bun.file(file).text()))).join("\n");
  const version = /^# Python ([\d.]+):/m.exec(pins)?.[1];
  return await ensureEnvironment(`${pythonFolder}/.venvs/${name}`, pins, async (folder, base) => {
    const installer = await uv();
    await outputOf([installer, "venv", "--no-project", "--python", version ?? base, folder]);
    await outputOf([installer, "pip", "sync", "--python", programOf(folder, "python"), ...lockFiles]);
  });
}
