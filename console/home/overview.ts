/**
 * The routes below `/v1/overview/`.
 *
 * @module
 */

import { identify, textOf } from "../shell/server.ts";

export interface Answers {
  readonly activity: { readonly counts: readonly number[]; readonly gaps: readonly string[] };
  readonly folders: {
    readonly folders: readonly Folder[];
    readonly more: boolean;
    readonly gaps: readonly string[];
  };
  readonly installation: { readonly command: readonly string[]; readonly pythonClient: string };
  readonly preview: { readonly text: string; readonly gaps: readonly string[] };
}

export interface Folder {
  readonly prefix: string;
  readonly contexts: number;
  readonly entries: number;
  /** True if the counts are lower bounds. */
  readonly more: boolean;
}

export async function readOverview<Part extends keyof Answers>(
  part: Part,
  query: Readonly<Record<string, string>>,
  signal: AbortSignal,
): Promise<Answers[Part]> {
  const path = `/v1/overview/${part}?${new URLSearchParams(query).toString()}`;
  const read = (): Promise<string> =>
    textOf(path, { signal: AbortSignal.any([signal, AbortSignal.timeout(30_000)]) });
  const text = await read().catch(async () => {
    signal.throwIfAborted();
    // This waits for the end of an outage, and asks for another token if this one has ended.
    await identify(signal);
    return await read();
  });
  return JSON.parse(text) as Answers[Part];
}
