/**
 * Records a ledger in a data directory, with its backup, snapshots and evidence.
 *
 * @module
 */

import { cpSync, mkdirSync, readFileSync, statSync } from "node:fs";
import { temporaryDirectory } from "../../test/store/temporary-directory.ts";
import { valuesInFile } from "../../test/store/value-counts.ts";
import type { Target } from "./calls.ts";
import { contexts } from "./content.ts";
import { recordEvidence } from "./evidence.ts";
import { recordLedger } from "./ledger.ts";
import type { Release } from "./release.ts";
import { requireShared } from "./shared-values.ts";

export async function recordDirectory(release: Release, folder: string): Promise<void> {
  const data = `${folder}/stopped`;
  const backUp = async (server: Target): Promise<void> => {
    if (release.isAtLeast("0.2.0"))
      await release.run(["backup", `${folder}/backup`, "--key-file", `${data}/node.key`], server);
  };
  await recordLedger(release, {
    ...{ folder, data },
    afterFirstEntries: backUp,
    afterKill() {
      cpSync(data, `${folder}/killed`, { recursive: true });
      if (statSync(`${folder}/killed/ledger.db-wal`).size === 0) throw new Error("The kill has left no WAL.");
    },
    async beforeLastStop(server) {
      await backUp(server);
      mkdirSync(`${folder}/snapshots`);
      for (const contextId of [
        contexts.notes,
        contexts.partlyErased,
        ...(release.isAtLeast("0.3.0") ? [contexts.actions] : []),
      ])
        await release.run(
          ["snapshot", contextId, "-o", `${folder}/snapshots/${encodeURIComponent(contextId)}`],
          server,
        );
      if (release.isAtLeast("0.3.0"))
        await Bun.write(`${folder}/removals.jsonl`, await release.run(["removals"], server));
      await recordEvidence(release, server, `${folder}/evidence`);
    },
  });
  requireShared(release, "The data directory", () => hasValues(data));
  requireShared(release, "The backup", () =>
    [...new Bun.Glob("*.manifest").scanSync({ cwd: `${folder}/backup`, absolute: true })].some((path) =>
      readFileSync(path, "utf8").startsWith("converge-ledger-backup 2 "),
    ),
  );
}

/** Reads a copy, because SQLite would leave files of its own in the recording. */
function hasValues(data: string): boolean {
  using copy = temporaryDirectory();
  cpSync(data, copy.path, { recursive: true });
  return valuesInFile(`${copy.path}/ledger.db`).values > 0;
}
