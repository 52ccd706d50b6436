import { projectRoot } from "./project.ts";

/** Where scripts/build.ts puts the executable for this machine. */
export const executable = `${projectRoot}/dist/converge-ledger${process.platform === "win32" ? ".exe" : ""}`;

/** Returns the name under which a target's executable is installed. */
export function programName(target: string): string {
  return `converge-ledger${target.startsWith("windows") ? ".exe" : ""}`;
}
