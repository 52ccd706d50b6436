/**
 * Finds the contexts of a project: those of the coding agents that were started in any worktree or subfolder of a repository.
 *
 * @module
 */

import type { LedgerClient } from "../../client/index.ts";
import { asObject, firstText } from "../../core/json-values.ts";
import { parseJson } from "../formats/values.ts";
import { fileNameOf, isInFolder, normalPath, projectNameOf, repositoryAround } from "./paths.ts";

export interface Project {
  /** The main folder and then the other worktrees, as normal paths. */
  readonly roots: readonly string[];
  /** False for a folder outside any repository, whose subfolders may be other projects. */
  readonly hasSubfolders: boolean;
  /** The address of the remote `origin`. */
  readonly origin?: string | undefined;
  /** Tells if one of its folders has this name in ids. It is asked if no transcript names the folder. */
  hasFolderNamed(name: string): boolean;
}

interface Call {
  readonly client: LedgerClient;
  readonly signal: AbortSignal;
}

/** The place of a conversation, as far as its first lines tell it. */
interface Start {
  readonly folder?: string;
  readonly origin?: string | undefined;
}

const allAgents = ["claude", "codex", "gemini"];
/** Claude Code cuts a longer name of a project, and adds a hash. */
const projectLengthMax = 200;
const firstLinesMax = 12;
/** Of one folder. The first may be erased, or have only bookkeeping. */
const sampledContextsMax = 4;

/** Returns the beginning of the contexts that have an agent's conversations in a folder. */
export function projectPrefix(agent: string, folder: string): string {
  const name = projectNameOf(folder);
  return `${agent}/${name.length > projectLengthMax ? name.slice(0, projectLengthMax) : `${name}/`}`;
}

/** Returns the project of a repository that is not on this machine. */
export function distantProject(folder: string): Project {
  const path = normalPath(folder);
  return { roots: [repositoryAround(path) ?? path], hasSubfolders: true, hasFolderNamed: () => false };
}

export async function prefixesOfProject(
  call: Call,
  project: Project,
  agents: readonly string[] = allAgents,
): Promise<string[]> {
  const prefixes = new Set(
    agents.flatMap((agent) => project.roots.map((root) => projectPrefix(agent, root))),
  );
  if (!project.hasSubfolders) return [...prefixes];
  for (const agent of agents)
    for (const [name, contextIds] of await candidatesOf(call, project, agent)) {
      const prefix = `${agent}/${name}/`;
      if (!prefixes.has(prefix) && belongsTo(project, name, await startOf(call, contextIds)))
        prefixes.add(prefix);
    }
  return [...prefixes];
}

/** Returns a few contexts for each folder whose name is like one of the project's. `shop/api` and `shop-api` have the same name. */
async function candidatesOf(
  { client, signal }: Call,
  { roots }: Project,
  agent: string,
): Promise<Map<string, string[]>> {
  const rootNames = roots.map((root) => projectNameOf(fileNameOf(root)));
  const candidates = new Map<string, string[]>();
  for await (const { contextId } of client.list({ prefix: `${agent}/`, signal })) {
    const [, name = "", ...rest] = contextId.split("/");
    if (rest.length !== 1 || !rootNames.some((rootName) => name.includes(rootName))) continue;
    const contextIds = candidates.getOrInsert(name, []);
    if (contextIds.length < sampledContextsMax) contextIds.push(contextId);
  }
  return candidates;
}

async function startOf({ client, signal }: Call, contextIds: readonly string[]): Promise<Start> {
  for (const contextId of contextIds) {
    const entries = await client.last(contextId, {
      before: BigInt(firstLinesMax + 1),
      limit: firstLinesMax,
      signal,
    });
    for (const { payload } of entries.toSorted((a, b) => Number(a.sequence - b.sequence))) {
      const line = asObject(parseJson(payload));
      const { cwd, git } = asObject(line["payload"] ?? line);
      if (typeof cwd === "string")
        return { folder: normalPath(cwd), origin: firstText(asObject(git)["repository_url"]) };
    }
  }
  return {};
}

function belongsTo(project: Project, name: string, { folder, origin }: Start): boolean {
  if (folder === undefined) return project.hasFolderNamed(name);
  return (
    project.roots.some((root) => isInFolder(folder, root)) ||
    (origin !== undefined && origin === project.origin)
  );
}
