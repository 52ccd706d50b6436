/**
 * Records the transcripts of the real programs for the lower tiers: `bun install` in this folder, then `bun record.ts`.
 *
 * @module
 */

import { mkdtemp, rm } from "node:fs/promises";
import { saveRecording } from "../recordings/recordings.ts";
import { agentNames, converse } from "./programs.ts";
import { recordedContexts } from "./recordings.ts";

for (const name of agentNames) {
  // Codex does not run its tools with a home in /tmp or /dev.
  const home = await mkdtemp("/var/tmp/converge-ledger-agent-");
  const requests = await converse(name, { home, hooks: {} });
  const files: Record<string, string> = {};
  const glob = new Bun.Glob(
    "{.codex/sessions/**/*.jsonl,.gemini/tmp/**/*.jsonl,.gemini/tmp/*/.project_root}",
  );
  for (const path of new Bun.Glob("**/*").scanSync({ cwd: home, dot: true })) {
    if (!glob.match(path)) continue;
    const text = await Bun.file(`${home}/${path}`).text();
    // The programs' own instructions are long, and not ours.
    files[path] = text
      .replaceAll(home, "/project")
      .replaceAll(/"(?:[^"\\]|\\.)*"/g, (string) =>
        string.length > 600 ? JSON.stringify(shortened(JSON.parse(string) as string)) : string,
      );
  }
  const head = { context: `${name}/chat`, modelCalls: requests.length, files };
  const contexts = new Map(
    Array.from(await recordedContexts(name, head), ([id, entries]) => [`${name}/${id}`, entries]),
  );
  await saveRecording({ scenario: "harbour", name }, { head, contexts });
  await rm(home, { recursive: true });
}

function shortened(text: string): string {
  return `${text.slice(0, 40)} … ${text.slice(-40)}`;
}
