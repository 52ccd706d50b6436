/**
 * The labels of a turn, such as its release, and the filter that selects by them.
 *
 * @module
 */

/** Each is `name=value`, and they are sorted. A name has no `=`, and may occur several times. No value is empty. */
export type Labels = readonly string[];

export interface Label {
  readonly name: string;
  readonly value: string;
}

/** Any other name is a key of the application's own metadata. */
export const builtInLabelNames: readonly string[] = ["environment", "release", "prompt", "tag"];

export function labelOf(name: string, value: string): string {
  return `${name}=${value}`;
}

/** Takes a text with `=`. */
export function splitLabel(label: string): Label {
  const at = label.indexOf("=");
  return { name: label.slice(0, at), value: label.slice(at + 1) };
}

export function valuesOfLabel(labels: Labels | undefined, name: string): string[] {
  const prefix = labelOf(name, "");
  return labels?.filter((label) => label.startsWith(prefix)).map((label) => label.slice(prefix.length)) ?? [];
}

/** Tells if a turn has all wanted labels. `name=` wants a turn without that name. */
export function hasLabels(labels: Labels | undefined, wanted: readonly string[]): boolean {
  for (const label of wanted) {
    if (labels?.includes(label) === true) continue;
    const wantsNone = label.indexOf("=") === label.length - 1;
    if (!wantsNone || labels?.some((each) => each.startsWith(label)) === true) return false;
  }
  return true;
}

export function areSameLabels(one: Labels | undefined, other: Labels | undefined): boolean {
  return (
    one === other ||
    (one?.length === other?.length && (one ?? []).every((label, at) => label === other?.[at]))
  );
}
