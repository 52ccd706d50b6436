/** Returns the field `note` of an answer, with the first `gaps` of a search and then `remarks`; nothing if there are none. */
export function noteField(gaps: readonly string[], ...remarks: readonly string[]): { note?: string } {
  const notes = gaps
    .slice(0, 3)
    .map((gap) => `Not everything was searched: ${gap.slice(0, 300).toWellFormed()}.`)
    .concat(remarks);
  return notes.length > 0 ? { note: notes.join(" ") } : {};
}
