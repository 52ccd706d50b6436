/**
 * The previous release, built from the git history, and this checkout.
 *
 * @module
 */

import { version } from "../../../package.json";
import { Release } from "../../../scripts/record-release/release.ts";
import { projectRoot } from "../../../scripts/steps/project.ts";
import { builtExecutable } from "../../support/built-executable.ts";
import { builtRelease } from "./built-release.ts";

const released = { version: "0.3.0", commit: "e21632ecbadea1133f2cacb5e9721a98d44a43c2" };

export const {
  release: previous,
  isLacking: lacksPrevious,
  needs: needsPrevious,
} = await builtRelease(released);
export const current: Release = new Release(version, projectRoot, await builtExecutable());
