/**
 * What verified evidence shows and what it does not, for the command line and the console.
 *
 * @module
 */

import { beganAgain, parseHashedOrigin } from "./hashed-origin.ts";

/** Of verified evidence. */
export interface Findings {
  /** Of the context. */
  readonly generation: number;
  readonly checkpoint: { readonly origin: string };
  /** The witnesses whose cosignatures were verified. */
  readonly cosigners?: readonly { readonly name: string }[];
  readonly stamp?: object;
  /** `isTrusted` if the stamp's signature leads to a certificate that the reader gave. */
  readonly time?: { readonly timeMs: number; readonly isTrusted: boolean } | undefined;
}

/** Sentences without full stops. */
export type Words = Readonly<Record<"shown" | "notShown", readonly string[]>>;

/** Shows only what holds for every context. Leaves out the first sentence, which is about a single one. */
export function commonWords(contexts: readonly Findings[], isEntry: boolean): Words {
  const words = contexts.map((findings) => inWords(findings, isEntry));
  const first = words[0]?.shown.slice(1) ?? [];
  return {
    shown: first.filter((text) => words.every(({ shown }) => shown.includes(text))),
    notShown: [...new Set(words.flatMap(({ notShown }) => notShown))],
  };
}

export function inWords(
  { generation, checkpoint: { origin }, stamp, time, ...findings }: Findings,
  isEntry: boolean,
): Words {
  const cosigners = findings.cosigners?.map(({ name }) => name) ?? [];
  const subject = isEntry
    ? "this entry, unchanged, at its place in the context"
    : "this size and root of the context";
  const shown = [`the operator has signed a log that has ${subject}`];
  const notShown = ["that what was sent is true, or that everything was sent"];
  const isHashed = parseHashedOrigin(origin) !== undefined;
  if (cosigners.length === 0)
    notShown.push("that the operator shows others the same history: no witness was checked");
  else if (isHashed) {
    shown.push(`no other history of the context was cosigned under this origin by ${cosigners.join(", ")}`);
    notShown.push(
      "that the witnesses are independent of the operator",
      "that the context was not changed before the witnesses first cosigned it",
      "that the context has not begun again since, under the origin of a later generation",
    );
  } else {
    shown.push(`that log has only grown since it was first shown to ${cosigners.join(", ")}`);
    notShown.push(
      "that the witnesses are independent of the operator",
      "that this log has no second history of the context: one would stay in it, and `export --with-node-log` looks for it",
    );
  }
  if (isHashed ? generation > 1 : /@\d+$/.test(origin))
    notShown.push(
      `that no entries were lost before this log began: it is a later generation, as after a restore${isHashed ? "" : ". To notice lost entries that witnesses had cosigned, verify with --require-cosigned-context"}`,
    );
  if (beganAgain(generation, origin))
    notShown.push(`that the context never had other entries: it began again, as generation ${generation}`);
  if (time?.isTrusted === true) shown.push(`it existed before ${new Date(time.timeMs).toISOString()}`);
  else if (stamp !== undefined)
    notShown.push("the time of the stamp: its authority was not checked (verify --timestamp-ca)");
  if (isEntry) notShown.push("the time in the entry, which is from the operator's clock");
  return { shown, notShown };
}
