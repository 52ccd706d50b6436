import { hex } from "../../core/hex.ts";
import type { SnapshotSummary } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { type Grammar, serverCommand } from "../command.ts";
import { noEntriesText, notify } from "../notices.ts";
import { binaryToTerminal, openOutput, standardOutput } from "../output.ts";
import { exactOption, refusePattern } from "../patterns.ts";
import { Progress } from "../progress.ts";
import type { Session } from "../session.ts";
import { countText, sizeText } from "../text.ts";

const grammar = {
  description: "copy a context of any size into a file",
  arguments: [["<CTX>", "the context"]],
  options: {
    "-o, --output <FILE>": {
      help: "where to write; - is standard output; pipes and devices are written into",
      required: true,
    },
    "--force": "replace the file if it is a regular file that exists",
    ...exactOption,
  },
  examples: `
Examples:
  converge-ledger snapshot demo -o demo.cls
  converge-ledger snapshot demo -o - | ssh backup 'cat > demo.cls'`,
} as const satisfies Grammar;

/** `snapshot CTX -o FILE`: copies a context to a file, which appears under its name only when it is complete, or into a pipe or device. */
export const snapshotCommand = serverCommand(grammar, async (session, contextId, options) => {
  const { io, json, schemas, signal } = session;
  const { output, force: replace = false } = options;
  if (options.exact !== true) await refusePattern(session, contextId);
  const isPiped = standardOutput.has(output);
  if (isPiped && io.stdout.isTerminal) throw binaryToTerminal("standard output");
  await using file = isPiped ? undefined : await openOutput(output, { replace, binary: true, signal });
  const summary = await receive(session, contextId, file ?? io.stdout);
  await file?.publish();
  const facts = { contextId, file: output, expectedRoot: rootText(summary), ...schemas.jsonOf(summary) };
  // Standard output may be the snapshot.
  await (isPiped ? io.stderr : io.stdout).write(json ? `${JSON.stringify(facts)}\n` : summaryText(summary));
  if (summary.sequence === 0n) await notify(session, "empty", noEntriesText(contextId));
});

async function receive(
  { client, io, signal }: Session,
  contextId: string,
  sink: { write(chunk: Uint8Array): Promise<void> },
): Promise<SnapshotSummary> {
  await using progress = new Progress(io.stderr, undefined);
  let summary: SnapshotSummary | undefined;
  for await (const { part } of client.snapshotStream(contextId, { signal })) {
    if (part.case === "summary") summary = part.value;
    if (part.case !== "chunk") continue;
    await sink.write(part.value);
    await progress.add(part.value.length);
  }
  if (summary === undefined) throw new Error("the snapshot ended before its summary, so it is not complete");
  return summary;
}

function summaryText(summary: SnapshotSummary): string {
  const { metadata, sizeBytes } = summary;
  return `${countText(metadata?.entryCount ?? 0n)}, ${sizeText(Number(sizeBytes))}, root ${rootText(summary)}\n`;
}

function rootText({ metadata }: SnapshotSummary): string {
  return `${metadata?.entryCount ?? 0n}:${hex(metadata?.root ?? new Uint8Array(0))}`;
}
