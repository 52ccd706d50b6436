/**
 * Chooses the test files for `npm test -- --changed`. All paths are from the project's root.
 *
 * @module
 */

import { dirname } from "node:path/posix";
import { changedFiles } from "./changed-files.ts";
import { type Module, readModules, withDependents } from "./module-graph.ts";
import { mirrorOf, testsElsewhere } from "./test-coverage.ts";
import { testFiles } from "./test-tiers.ts";

export interface ChosenTests {
  readonly files: string[];
  /** The tests of each changed folder, for people. */
  readonly report: string;
}

/** Throws if git cannot list the changes. */
export async function chooseChangedTests(ref: string | undefined): Promise<ChosenTests> {
  const { base, paths } = await changedFiles(ref);
  return new TestFinder().choose(paths, base);
}

export class TestFinder {
  readonly #files: readonly string[] = testFiles();
  readonly #modules: readonly Module[] = readModules();
  readonly #rows = Object.entries(testsElsewhere).map(([source, patterns]) => ({
    source: new Bun.Glob(`${source}{,/**}`),
    files: patterns.flatMap((pattern) => this.matching(pattern)),
  }));

  choose(paths: readonly string[], base: string): ChosenTests {
    if (paths.length === 0)
      return { files: [], report: `Nothing has changed since ${base}, so no test runs. Try --changed=REF.` };
    const chosen = new Set<string>();
    const lines = [`Changes since ${base}, and their tests:`];
    for (const [folder, changed] of Map.groupBy(paths, (path) => dirname(path))) {
      const files = [...new Set(changed.flatMap((path) => this.testsOf(path)))].toSorted();
      for (const file of files) chosen.add(file);
      lines.push(`  ${folder}/: ${summaryOf(files)}`);
    }
    lines.push(`Chose ${chosen.size} of ${this.#files.length} test files.`);
    return { files: [...chosen].toSorted(), report: lines.join("\n") };
  }

  /** The path need not exist. */
  testsOf(path: string): string[] {
    const listed = this.#rows.flatMap(({ source, files }) => (source.match(path) ? files : []));
    return [...new Set([...listed, ...this.#inOwnFolder(path), ...this.#importing(path)])];
  }

  /** Returns the test files of a value of `testsElsewhere`. */
  matching(pattern: string): string[] {
    const glob = new Bun.Glob(`test/${pattern}{,.test.ts,/**}`);
    return this.#files.filter((file) => glob.match(file));
  }

  #inOwnFolder(path: string): string[] {
    if (/\.test\.tsx?$/.test(path)) return this.#files.filter((file) => file === path);
    const pytestFolder = /^python\/tests\/([^/]+)\//.exec(path)?.[1];
    if (pytestFolder !== undefined) return this.matching(`python/${pytestFolder.replaceAll("_", "-")}`);
    if (!/^(?:src|test)\//.test(path)) return [];
    for (let folder = dirname(mirrorOf(path)); folder !== "test"; folder = dirname(folder)) {
      const files = this.#files.filter((file) => file.startsWith(`${folder}/`));
      if (files.length > 0) return files;
    }
    return [];
  }

  /** Helpers that start a server import most of the product, so only direct imports count for its files. */
  #importing(path: string): string[] {
    const importers = /^(?:test|scripts)\//.test(path)
      ? withDependents([path], this.#modules)
      : new Set(this.#modules.filter(({ targets }) => targets.has(path)).map((module) => module.path));
    return this.#files.filter((file) => importers.has(file));
  }
}

/** Names a folder's only chosen file, or else the folder and the number of its chosen files. */
function summaryOf(files: readonly string[]): string {
  const folders = Map.groupBy(files, (file) => file.split("/", 2).join("/"));
  const parts = [...folders].map(([folder, own]) =>
    own.length === 1 ? own[0] : `${folder} (${own.length})`,
  );
  return parts.join(", ") || "no test is known for these files";
}
