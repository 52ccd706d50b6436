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

/**
 * For a source that is recognised as a transcript. Throws if a hook excludes projects and {@link withoutExcludedProjects} cannot
 * have judged it: that takes all of its lines, and the files beside it.
 */
export async function requireKnownProject(session: Session, { realPath, unzip }: Source): Promise<void> {
  if (unzip === undefined && (await readTranscriptHead(realPath)) !== undefined) return;
  if (foldersExcludedByHooks(session.io.env).length > 0)
    throw new Error(
      "it is a coding agent's transcript, and may be of a project that a hook's --exclude names; " +
        "import the .jsonl file as the agent has written it",
    );
}
