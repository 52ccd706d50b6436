/**
 * The words for a missing price that the usage report and its readers share.
 *
 * @module
 */

/** Stored text gets into a command only if no shell reads anything into it. */
const plainWord = /^\w[\w./:@-]{0,199}$/;

export function shortModelName(model: string): string {
  return model.slice(0, 200).toWellFormed();
}

export function priceRemedy(model: string): string {
  const command = `converge-ledger prices set ${plainWord.test(model) ? model : "MODEL"} --input N --output N`;
  return `set one, in dollars per million tokens: ${command}`;
}
