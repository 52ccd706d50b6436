import { stat } from "node:fs/promises";
import type { LoadStreamResponse } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { InputError, UsageError } from "../errors.ts";
import { readInput } from "../input.ts";
import { loadInChunks, untilWithinRate } from "../load-stream.ts";
import { printAnswer } from "../print.ts";
import { Progress } from "../progress.ts";
import { countText } from "../text.ts";

const grammar = {
  description: "restore a snapshot of any size; it becomes visible only after all of it is verified",
  arguments: [
    ["<CTX>", "the context to restore into; if it has entries, only what follows them is added"],
    ["<FILE>", "the snapshot; - is standard input"],
  ],
  options: {
    "--fail-if-exists": "refuse if the context has entries",
    "--expect-root <ENTRIES:ROOT>": { help: "refuse any other snapshot", parse: rootText },
    "--allow-unverified": "accept a version 1 snapshot, which has no root and cannot be verified",
  },
  examples: `
Examples:
  converge-ledger load copy demo.cls --fail-if-exists
  converge-ledger load demo demo.cls --expect-root 12:9f86d0...
  converge-ledger load demo version1.bin --allow-unverified
  ssh backup 'cat demo.cls' | converge-ledger load demo -`,
} as const satisfies Grammar;

/** `load CTX FILE`: restores a snapshot from a file or standard input, and prints what it brought. */
export const loadCommand = serverCommand(grammar, async (session, contextId, file, flags) => {
  const { failIfExists = false, expectRoot = "", allowUnverified = false } = flags;
  const options = { contextId, failIfExists, expectedRoot: expectRoot, allowUnverified };
  const size = await sizeOf(file);
  const send = async (): Promise<LoadStreamResponse> => {
    await using progress = new Progress(session.io.stderr, size);
    return await loadInChunks(session, options, readInput(session.io, file), progress);
  };
  // A pipe cannot be read again.
  await printAnswer(
    session,
    await (size === undefined ? send() : untilWithinRate(session, send)),
    answerText,
  );
});

function rootText(text: string): string {
  if (/^\d+:[0-9a-f]{64}$/i.test(text)) return text.toLowerCase();
  throw new UsageError(`${JSON.stringify(text)} is not ENTRIES:ROOT with a root of 64 hexadecimal digits`);
}

/** Returns the number of bytes to be read, if it is known. Throws {@link InputError} if there is no such file. */
async function sizeOf(file: string): Promise<number | undefined> {
  if (file === "-") return undefined;
  const found = await stat(file).catch((error: unknown) => {
    throw new InputError(file, error);
  });
  return found.isFile() ? found.size : undefined;
}

function answerText(answer: LoadStreamResponse): string {
  const { entriesRestored, entriesAdded, latestSequence, unverified } = answer;
  const text = `${countText(entriesRestored)} in the snapshot, ${entriesAdded} added, newest sequence ${latestSequence}`;
  return `${text}${unverified ? ", not verified: the snapshot carries no root" : ""}\n`;
}
