import { existsSync } from "node:fs";
import { sessionPathOf } from "../hook/transcript-paths.ts";
import { notify } from "../notices.ts";
import type { Session } from "../session.ts";
import { Exclusions } from "../sync/exclusions.ts";
import { foldersExcludedByHooks } from "../sync/hook-exclusions.ts";
import { countText, escapeText } from "../text.ts";
import { geminiProjectOf } from "./shapes/coding-agents.ts";
import type { Source } from "./source.ts";
import { readTranscriptHead } from "./transcript-head.ts";

/** Leaves out the transcripts of the projects that a coding agent's hook excludes, and says so. */
export async function withoutExcludedProjects(
  session: Session,
  sources: readonly Source[],
): Promise<Source[]> {
  let exclusions: Exclusions | undefined;
  const isExcluded = async ({ realPath: path }: Source): Promise<boolean> => {
    // The import itself names a file that cannot be read.
    const head = await readTranscriptHead(path).catch(() => undefined);
    if (head === undefined) return false;
    exclusions ??= new Exclusions(foldersExcludedByHooks(session.io.env));
    const main = existsSync(sessionPathOf(path)) ? sessionPathOf(path) : path;
    const project = await geminiProjectOf(main);
    return await exclusions.has({ path, main }, head, project === undefined ? [] : [project]);
  };
  const [kept, excluded]: [Source[], Source[]] = [[], []];
  for (const source of sources) ((await isExcluded(source)) ? excluded : kept).push(source);
  if (excluded[0] !== undefined) {
    const count = countText(excluded.length, "transcript is", "transcripts are");
    const message = `${count} skipped because a hook's --exclude names the project, such as ${excluded[0].label}`;
    await notify(session, "skipped", escapeText(message));
  }
  return kept;
}
