import { compareCodePoints } from "../../core/entry.ts";
import { builtInLabelNames, type Labels, splitLabel } from "../../core/labels.ts";
import { limits } from "../../core/limits.ts";

/** The names of the labels that a report has met. */
export class LabelNames {
  readonly #names = new Set<string>();
  /** Each name with its `=`, at its position in the last labels. Most turns have the same names. */
  readonly #prefixes: string[] = [];
  #last: Labels = [];
  #isCut = false;

  get isCut(): boolean {
    return this.#isCut;
  }

  get notices(): string[] {
    return this.#isCut
      ? [
          `labels have more than ${limits.usageLabelNamesMax} names; the others are not listed, but can be compared`,
        ]
      : [];
  }

  add(labels: Labels): void {
    for (let at = 0; at < labels.length; at += 1) {
      const label = labels[at] ?? "";
      if (label === this.#last[at] || label.startsWith(this.#prefixes[at] ?? "=")) continue;
      const { name } = splitLabel(label);
      this.#prefixes[at] = `${name}=`;
      this.#addName(name);
    }
    this.#last = labels;
  }

  merge(other: LabelNames): void {
    this.#isCut ||= other.#isCut;
    for (const name of other.#names) this.#addName(name);
  }

  toList(): string[] {
    return orderedLabelNames([...this.#names]);
  }

  #addName(name: string): void {
    if (this.#names.size < limits.usageLabelNamesMax || builtInLabelNames.includes(name))
      this.#names.add(name);
    else this.#isCut ||= !this.#names.has(name);
  }
}

/** The built-in names come first, and then the others from A to Z. */
export function orderedLabelNames(names: readonly string[]): string[] {
  const own = names.filter((name) => !builtInLabelNames.includes(name));
  return [...builtInLabelNames.filter((name) => names.includes(name)), ...own.sort(compareCodePoints)];
}
