import { beforeLabels } from "./before-labels.ts";
import type { BuiltRelease } from "./built-release.ts";
import { lacksPrevious, needsPrevious, previous } from "./releases.ts";

/** The releases with which every way back and rolling upgrade is tested. */
export const recentReleases: readonly BuiltRelease[] = [
  { release: previous, isLacking: lacksPrevious, needs: needsPrevious },
  beforeLabels,
];
