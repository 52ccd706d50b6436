/** Bounds on the work for one entry. A change needs a new `tokenizerVersion`. */
export const documentLimits = {
  /** Characters whose words are found: as many as a part of a split value has. */
  textLengthMax: 1024 * 1024,
  /** JSON that is deeper or has more values is read as text. */
  parsedDepthMax: 512,
  parsedValuesMax: 200_000,
  /** Levels of a path, with those of JSON inside strings. Deeper values have words but are no fields. */
  fieldDepthMax: 32,
  /** Levels of JSON inside strings. */
  embeddingsMax: 3,
  fieldNameLengthMax: 256,
  /** An entry with more is a candidate for every filter on its payload. */
  indexedFieldsMax: 256,
  /** The index does not narrow a filter with a longer value. */
  indexedValueLengthMax: 128,
} as const;
