const lengthMax = 100;

/** Returns a provider's constant in lower case with underscores, also from the text of Python's enums, such as `FinishReason.STOP`. */
export function enumWordOf(value: unknown): string | undefined {
  if (typeof value !== "string" || value.length > lengthMax) return undefined;
  const word = /(?:^|[.'])([a-z][\w-]{0,39})(?:'>)?$/i.exec(value)?.[1];
  // LangChain joins the values of a stream's chunks, as in `stopstop`.
  return word
    ?.toLowerCase()
    .replaceAll("-", "_")
    .replace(/^(.{3,}?)\1+$/, "$1");
}
