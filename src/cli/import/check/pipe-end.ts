import { explainReadFault, type InputRun } from "../import-source.ts";
import { openText } from "../read/read-records.ts";
import type { Source } from "../source.ts";

/** How long the first records of a pipe wait for its end, which lets all of it be checked before the first write. */
const endMs = 2000;

/** Finds out whether a source may never end. Only JSON Lines from a pipe can be stored as they arrive. */
export async function withKnownEnd({ session, options }: InputRun, source: Source): Promise<Source> {
  const { spool, path } = source;
  if (spool === undefined || (path === "-" && session.io.stdin.isFile)) return source;
  try {
    const { layout } = await openText(spool.bytes(), path, options);
    return { ...source, mayNeverEnd: layout === "values" && !(await spool.endsWithin(endMs)) };
  } catch (error) {
    session.signal.throwIfAborted();
    throw explainReadFault(source, error);
  }
}
