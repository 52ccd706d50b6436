import { UsageError } from "./errors.ts";
import { ellipsis } from "./fit.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

const namedMax = 5;

/** Returns the id that a narrow terminal has shown without its middle. Any other id stays as it is. */
export async function wholeId({ client, signal }: Session, given: string): Promise<string> {
  const [first, last] = [given.indexOf(ellipsis), given.lastIndexOf(ellipsis)];
  if (first <= 0 || last === given.length - 1) return given;
  const [head, tail] = [given.slice(0, first), given.slice(last + 1)];
  const ids: string[] = [];
  for await (const { contextId } of client.list({ prefix: head, signal })) {
    if (contextId === given) return given;
    if (contextId.slice(head.length).endsWith(tail) && ids.length < namedMax) ids.push(contextId);
  }
  if (ids.length <= 1) return ids[0] ?? given;
  const choices = ids.map(escapeText).join(", ");
  throw new UsageError(`${escapeText(given)} stands for several ids; give a whole one, such as ${choices}`);
}
