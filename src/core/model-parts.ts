/**
 * The rows of models in a usage report. One that joins several names has the figures of each as its parts.
 *
 * @module
 */

interface ModelRow<Part> {
  readonly name: string;
  readonly parts: readonly Part[];
}

/** Returns a row for each exact name. Prices go by these. */
export function exactModels<Row extends ModelRow<unknown>>(
  models: readonly Row[],
): (Row | Row["parts"][number])[] {
  return models.flatMap<Row | Row["parts"][number]>((model) =>
    model.parts.length > 0 ? model.parts : [model],
  );
}

/** Returns the names that a row covers besides its own. */
export function otherNamesOf({ name, parts }: ModelRow<{ readonly name: string }>): string[] {
  return parts.map((part) => part.name).filter((other) => other !== name);
}
