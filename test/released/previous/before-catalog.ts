import { type BuiltRelease, builtRelease } from "./built-release.ts";

/** The last release without a catalog. */
export const beforeCatalog: BuiltRelease = await builtRelease({
  version: "0.4.0",
  commit: "74a3728d0789b380fba9578623b8e1acf5041530",
});
