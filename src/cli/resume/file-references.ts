/**
 * The parts of a transcript's line that point into other files. `resume` adjusts them, so comparisons of lines ignore them.
 *
 * @module
 */

/** The folder of a long output of Claude Code, in its preview and in the details of the result. */
const outputFolder =
  /(saved to:? |"persistedOutputPath":")(?=\/|[A-Z]:|\\\\)(?:[^"\\]|\\\\){1,1024}?tool-results(?:\/|\\\\)/g;
/** The end of the history that a fork of Codex shares with its origin. */
const baseOffset = /("history_base":\{[^{}]*"end_byte_offset":)\d+/;

/** `folder` ends with a separator. */
export function withOutputFolder(json: string, folder: string): string {
  if (!json.includes("tool-results")) return json;
  return json.replaceAll(outputFolder, (_, label: string) => label + JSON.stringify(folder).slice(1, -1));
}

export function withBaseOffset(json: string, offset: number): string {
  return json.replace(baseOffset, (_, label: string) => `${label}${offset}`);
}

export function withoutFileReferences(json: string): string {
  return withBaseOffset(withOutputFolder(json, ""), 0);
}
