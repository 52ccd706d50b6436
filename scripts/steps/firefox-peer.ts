import { existsSync } from "node:fs";
import { bun, projectRoot } from "./project.ts";
import { run } from "./run.ts";

/** A package of its own, with the version of Playwright that drives Firefox. */
const driverFolder = `${projectRoot}/test/console/firefox-driver`;

/** Returns the paths of Firefox and of its driver's module; undefined unless both are installed. */
export function firefoxPeer(): Readonly<Record<"browser" | "driver", string>> | undefined {
  const browser = Bun.which("firefox-esr") ?? Bun.which("firefox");
  const driver = `${driverFolder}/node_modules/playwright-core/index.mjs`;
  return browser !== null && existsSync(driver) ? { browser, driver } : undefined;
}

/** Tells whether the driver is installed afterwards. */
export async function installFirefoxDriver(): Promise<boolean> {
  return (await run([bun, "install", "--frozen-lockfile"], { cwd: driverFolder })) === 0;
}
