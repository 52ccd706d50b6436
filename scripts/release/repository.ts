import type { Manifest } from "../steps/manifest.ts";
import { ReleaseRefusal } from "./refusal.ts";

const githubAddress =
  /^(?:github:|git@github\.com:|(?:git\+)?(?:https|ssh|git):\/\/(?:git@)?github\.com\/)?([\w-]+\/[\w.-]+?)(?:\.git)?\/?$/;

/** Returns `https://github.com/OWNER/REPO`, or undefined if `repository` is not set. Refuses other hosts. */
export function repositoryUrl({ repository }: Pick<Manifest, "repository">): string | undefined {
  if (repository === undefined) return undefined;
  const path = githubAddress.exec(typeof repository === "string" ? repository : repository.url)?.[1];
  if (path === undefined)
    throw new ReleaseRefusal(
      `"repository" in package.json is ${JSON.stringify(repository)}; write "github:OWNER/REPO", or remove the field`,
    );
  return `https://github.com/${path}`;
}

/** Returns the field `repository` of a published package.json, in the form that npm compares with a package's provenance. */
export function repositoryField(manifest: Pick<Manifest, "repository">): object {
  const url = repositoryUrl(manifest);
  return url === undefined ? {} : { repository: { type: "git", url: `git+${url}.git` } };
}
