import { homedir } from "node:os";
import { join } from "node:path";

/** Where programs from conda-forge are installed. */
export const condaPrefix: string = join(homedir(), ".cache", "converge-ledger", "peers");

/** It serves S3, which Debian's version is too old for. */
export const rclone: string = join(condaPrefix, "bin", "rclone");
