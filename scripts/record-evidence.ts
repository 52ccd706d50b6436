/**
 * Pins the evidence that an executable makes of the recorded conversations. scripts/record-release.ts does this for each release.
 *
 *   bun scripts/record-evidence.ts EXECUTABLE FILE.json.zst [PART_OF_IDS...]
 *
 * @module
 */

import { resolve } from "node:path";
import { version } from "../package.json";
import { recordConversationFiles } from "./record-release/conversation-files.ts";
import { Release } from "./record-release/release.ts";
import { projectRoot } from "./steps/project.ts";

const [executable, path, ...patterns] = Bun.argv.slice(2);
if (executable === undefined || path === undefined) {
  console.error("usage: bun scripts/record-evidence.ts EXECUTABLE FILE.json.zst [PART_OF_IDS...]");
  process.exit(2);
}
await recordConversationFiles(new Release(version, projectRoot, resolve(executable)), path, patterns);
