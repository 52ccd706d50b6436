import { accessSync, chmodSync, constants, mkdtempSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { cleanUpAtEnd } from "./clean-up.ts";

/** The variables of one run of the tests. Disposing of it removes the temporary files that are left in memory. */
export interface TestEnvironment extends AsyncDisposable {
  readonly env: Readonly<Record<string, string>>;
}

/**
 * Runtimes are tuned for programs that run long, and those of tests end within seconds. The servers of tests inherit only the
 * engine's settings (BUN_JSC_), and those of the trials nothing: they run as they do for users.
 */
const shortLived = {
  // Garbage is collected when the heap has grown, and not by the clock as well.
  BUN_GC_TIMER_DISABLE: "1",
  // The last tier of the compiler costs more than it saves, but for the hottest code.
  BUN_JSC_thresholdForFTLOptimizeAfterWarmUp: "1000000",
  // So does the tier before it for code that is merely warm: each test file compiles its code anew.
  BUN_JSC_thresholdForOptimizeAfterWarmUp: "15000",
  BUN_JSC_thresholdForOptimizeAfterLongWarmUp: "15000",
  BUN_JSC_thresholdForOptimizeSoon: "15000",
  // And the first tier, for code that runs only during a start.
  BUN_JSC_thresholdForJITAfterWarmUp: "3000",
  BUN_JSC_thresholdForJITSoon: "1000",
  // No core is free for threads that help the collector, so they only add the cost of waking and of waiting for each other.
  BUN_JSC_numberOfGCMarkers: "1",
  BUN_JSC_useConcurrentGC: "0",
  BUN_JSC_useWarmUpMarkedBlocks: "false",
  // Freed memory stays with the process of a test file, which saves a third of its time in the kernel.
  MIMALLOC_PURGE_DELAY: "-1",
  MIMALLOC_PURGE_HOLES: "0",
  MIMALLOC_SCAVENGER: "0",
  // The linter, tsc, buf and the Go compiler.
  GOGC: "400",
};

const sharedMemory = "/dev/shm";
/** Containers often have 64 MiB there. */
const freeBytesMin = 4 * 2 ** 30;

/** Puts temporary files in memory, where fsync costs nothing, unless TMPDIR is set. TEST_DISK_TMPDIR names the usual place. */
export function testEnvironment(): TestEnvironment {
  const folder = process.env["TMPDIR"] === undefined ? folderInMemory() : undefined;
  if (folder === undefined) return { env: shortLived, async [Symbol.asyncDispose]() {} };
  return {
    env: { ...shortLived, TMPDIR: folder, TEST_DISK_TMPDIR: tmpdir() },
    // After a kill, tests may write for a moment longer.
    ...cleanUpAtEnd('rm -rf "$1" || { sleep 2; rm -rf "$1"; }', folder),
  };
}

/** Returns a new folder in memory; undefined if there is too little room, or programs cannot be run from it. */
function folderInMemory(): string | undefined {
  let folder: string | undefined;
  try {
    const { bavail, bsize } = statfsSync(sharedMemory);
    if (bavail * bsize < freeBytesMin) return undefined;
    folder = mkdtempSync(`${sharedMemory}/ledger-`);
    // As /tmp: some tests run programs as another user.
    chmodSync(folder, 0o1777);
    writeFileSync(`${folder}/program`, "", { mode: 0o700, flag: "wx" });
    accessSync(`${folder}/program`, constants.X_OK);
    return folder;
  } catch {
    if (folder !== undefined) rmSync(folder, { recursive: true });
    return undefined;
  }
}
