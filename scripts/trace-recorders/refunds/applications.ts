/**
 * An application is `with_NAME.py` with the packages of `requirements/NAME.txt`, `with-NAME.mjs` with those of package.json, or
 * `with-NAME/Shop.java` with those of the pom.xml beside it.
 *
 * @module
 */

import { temporaryDirectory } from "../../../test/store/temporary-directory.ts";
import { bun } from "../../steps/project.ts";
import { outputOf } from "../../steps/run.ts";
import { pythonWith } from "../python-with.ts";
import manifest from "./package.json" with { type: "json" };

export interface Application {
  readonly command: readonly string[];
  /** By the name of the package. */
  readonly versions: ReadonlyMap<string, string>;
}

const folder = import.meta.dir;

/** Installs the application's packages on first use. */
export async function installedApplication(name: string): Promise<Application> {
  const script = `${folder}/with-${name}.mjs`;
  if (await Bun.file(script).exists()) {
    await outputOf([bun, "install", "--frozen-lockfile"], { cwd: folder });
    // The version of an alias has the name of the package before it.
    const versions = Object.entries(manifest.dependencies).map(
      ([alias, version]) => [alias, version.replace(/.*@/, "")] as const,
    );
    return { command: [process.execPath, script], versions: new Map(versions) };
  }
  const project = `${folder}/with-${name}`;
  if (await Bun.file(`${project}/pom.xml`).exists()) return await javaApplication(project);
  const lockFile = `${folder}/requirements/${name}.txt`;
  const pins = (await Bun.file(lockFile).text()).matchAll(/^(\S+)==(\S+)/gm);
  return {
    command: [
      await pythonWith(`refunds-${name}`, [lockFile, `${folder}/requirements/ledger-client.txt`]),
      `${folder}/with_${name.replaceAll("-", "_")}.py`,
    ],
    versions: new Map(pins.map(([, pinned = "", version = ""]) => [pinned, version])),
  };
}

async function javaApplication(project: string): Promise<Application> {
  const java = Bun.which("java");
  if (java === null) throw new Error(`${project} needs Java 25 and Maven`);
  using scratch = temporaryDirectory();
  const list = `${scratch.path}/class-path.txt`;
  await outputOf(["mvn", "--batch-mode", "dependency:build-classpath", `-Dmdep.outputFile=${list}`], {
    cwd: project,
  });
  const classPath = await Bun.file(list).text();
  const jars = classPath.matchAll(/([^/]+)\/([^/]+)\/\1-\2\.jar/g);
  return {
    command: [java, "--class-path", classPath, `${project}/Shop.java`, `${folder}/scenario.json`],
    versions: new Map(jars.map(([, artifact = "", version = ""]) => [artifact, version])),
  };
}
