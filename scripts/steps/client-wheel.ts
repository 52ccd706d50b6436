import { pythonEnvironment } from "./python-environment.ts";
import { clientWheelName, pythonFolder } from "./python-project.ts";
import { outputOf } from "./run.ts";

/** Hatchling's default time for files. Set here, so that the variable of the caller's shell cannot change the wheel. */
const env = { SOURCE_DATE_EPOCH: "1580601600" };

/** Builds the wheel of the Python client and returns its path. Needs a Python: see `findPython`. */
export async function writeClientWheel(folder: string): Promise<string> {
  const hatchling = [await pythonEnvironment("quick"), "-m", "hatchling"];
  await outputOf([...hatchling, "build", "--target=wheel", `--directory=${folder}`], {
    cwd: pythonFolder,
    env,
  });
  return `${folder}/${clientWheelName}`;
}
