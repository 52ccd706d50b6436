/**
 * The previous release, built from the git history, and this checkout.
 *
 * @module
 */

import { version } from "../../../package.json";
import { Release } from "../../../scripts/record-release/release.ts";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { lastRelease } from "../../../scripts/test-released/last-release.ts";
import { builtExecutable } from "../../support/built-executable.ts";
import { builtRelease } from "./built-release.ts";

export const {
  release: previous,
  isLacking: lacksPrevious,
  needs: needsPrevious,
} = await builtRelease(lastRelease);
export const current: Release = new Release(version, projectRoot, await builtExecutable());
