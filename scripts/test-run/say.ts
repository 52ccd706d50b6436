/** Prints a line of a run. On a slow pipe, `console.error` would overtake the long texts that wait in this stream. */
export function say(text: string): void {
  process.stderr.write(`${text}\n`);
}
