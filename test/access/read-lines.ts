import type { ServerProcess } from "../support/server-process.ts";
import { until } from "../support/until.ts";

export type ReadLine = Readonly<Record<string, string>>;

/** Returns the lines of `--log-reads` so far, without the fields that all lines of the log have. */
export function readLines(server: ServerProcess): ReadLine[] {
  return server
    .stderr()
    .split("\n")
    .slice(0, -1)
    .map((line) => JSON.parse(line) as ReadLine)
    .filter(({ message }) => message === "read")
    .map(({ time: _time, level: _level, message: _message, ...fields }) => fields);
}

/** Waits for a line that has these fields. */
export async function untilLogged(server: ServerProcess, fields: ReadLine): Promise<void> {
  const has = (line: ReadLine): boolean =>
    Object.entries(fields).every(([name, text]) => line[name] === text);
  await until(`a line has ${JSON.stringify(fields)}`, () => readLines(server).some(has));
}
