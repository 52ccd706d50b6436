import { type BuiltRelease, builtRelease } from "./built-release.ts";

/** The last release without labels, titles, own attribute names and a reader of the chat store. */
export const beforeLabels: BuiltRelease = await builtRelease({
  version: "0.5.0",
  commit: "b750ec26f0529db93c3686efe5f3e9dba5fe42dd",
});
