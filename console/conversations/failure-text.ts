/** LangGraph and the OpenAI Agents SDK put these words for the model around a tool's error. */
const adviceToModel =
  /\s+Please fix your mistakes\.$|An error occurred while running the tool\. Please try again\. /g;
/** A tool's error begins with the tool's name. Any other may begin with the name of an exception's class. */
const toolError = /^([a-z][\w.-]*)(?<![Ee]rror|Exception): (?:Error: )*(.*)$/s;

/** Returns the last error of a conversation as a line such as `track_parcel failed: 503 Service Unavailable`. */
export function failureText(lastError: string): string {
  const error = lastError.replaceAll(adviceToModel, "");
  const [, tool, reason] = toolError.exec(error) ?? [];
  if (tool !== undefined) return `${tool} failed: ${reason}`;
  if (/^[\w ]+ failed\b/.test(error)) return error;
  return error === "" ? "Failed" : `Failed: ${error}`;
}
