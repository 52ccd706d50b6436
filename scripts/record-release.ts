/**
 * Records the data that a release stores, in test/released/data/VERSION. The tests there open it with every later version.
 *
 *   bun scripts/record-release.ts                        this checkout, which is built if necessary
 *   bun scripts/record-release.ts CHECKOUT               another checkout, after `npm run build` there
 *   bun scripts/record-release.ts CHECKOUT --as VERSION  a release whose package.json has another version
 *
 * Data that exists is replaced only with `--again`. With `--server-only`, the recorded data of the adapters stays as it is.
 *
 * @module
 */

import { existsSync, mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { parseArgs } from "node:util";
import { temporaryDirectory } from "../test/store/temporary-directory.ts";
import { builtExecutable } from "../test/support/built-executable.ts";
import { recordAdapters } from "./record-release/adapters.ts";
import { recordCluster } from "./record-release/cluster.ts";
import { recordConversationFiles } from "./record-release/conversation-files.ts";
import { recordDirectory } from "./record-release/directory.ts";
import { recordIndexVectors } from "./record-release/index-vectors.ts";
import { recordPostgres } from "./record-release/postgres.ts";
import { dataFolder, pack } from "./record-release/recording.ts";
import { Release } from "./record-release/release.ts";
import { recordVectors } from "./record-release/vectors.ts";
import { recordWitness } from "./record-release/witness.ts";
import { projectRoot } from "./steps/project.ts";

const { values, positionals } = parseArgs({
  options: { as: { type: "string" }, again: { type: "boolean" }, "server-only": { type: "boolean" } },
  allowPositionals: true,
});
const checkout = resolve(positionals[0] ?? projectRoot);
const version =
  values.as ?? ((await Bun.file(`${checkout}/package.json`).json()) as { version: string }).version;
if (existsSync(`${dataFolder}/${version}`) && !values.again) {
  console.error(
    `${version} has recorded data. Set the new version in package.json, or give --again if ${version} is not published.`,
  );
  process.exit(1);
}
const executable = checkout === projectRoot ? await builtExecutable() : `${checkout}/dist/converge-ledger`;
const release = new Release(version, checkout, executable);

const parts = [
  { name: "directory", since: "0.1.0", record: recordDirectory },
  { name: "cluster", since: "0.1.0", record: recordCluster },
  { name: "witness", since: "0.2.0", record: recordWitness },
  { name: "postgres", since: "0.2.0", record: recordPostgres },
  { name: "vectors", since: "0.3.0", record: recordVectors },
  { name: "index-vectors", since: "0.3.0", record: recordIndexVectors },
];

using recorded = temporaryDirectory();
using scratch = temporaryDirectory();
for (const { name, record } of parts.filter(({ since }) => release.isAtLeast(since))) {
  console.log(`recording ${name}`);
  mkdirSync(`${recorded.path}/${name}`);
  await record(release, `${recorded.path}/${name}`, scratch.path);
}
const bytes = await pack(recorded.path, version);
console.log(`wrote ${bytes} bytes for the server to ${dataFolder}/${version}`);
if (release.isAtLeast("0.4.0"))
  await recordConversationFiles(release, `${dataFolder}/${version}/conversations.json.zst`);
if (!values["server-only"])
  await recordAdapters({ checkout, executable, folder: `${dataFolder}/${version}` });
