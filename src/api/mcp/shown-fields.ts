/** Of a name or a question. */
const labelLength = 200;

/** Names fields as the other tools do, leaves out empty ones, and shortens texts other than the id. */
export function shown(fields: object): object {
  const pairs = Object.entries(fields).map(([name, value]: [string, unknown]) => [
    name.replaceAll(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    typeof value === "string" && name !== "id" && value.length > labelLength
      ? `${value.slice(0, labelLength).toWellFormed()}…`
      : value,
  ]);
  return Object.fromEntries(pairs.filter(([, value]) => !isEmpty(value))) as object;
}

function isEmpty(value: unknown): boolean {
  return value === "" || value === false || (Array.isArray(value) && value.length === 0);
}
