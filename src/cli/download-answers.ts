/**
 * Writes the flagged answers of a list as JSON Lines.
 *
 * @module
 */

import type { FlaggedAnswersOptions } from "../client/inputs.ts";
import { counted } from "../core/counted.ts";
import { encodeUtf8, safeJson } from "../core/utf8.ts";
import { notify } from "./notices.ts";
import type { OutputOptions } from "./options.ts";
import { openOutput, standardOutput } from "./output.ts";
import { BarLine } from "./progress.ts";
import type { Session } from "./session.ts";
import { escapeText } from "./text.ts";

export async function downloadAnswers(
  session: Session,
  filters: FlaggedAnswersOptions,
  { output = "-", force = false }: OutputOptions,
): Promise<void> {
  const { client, io, signal } = session;
  await using file = standardOutput.has(output)
    ? undefined
    : await openOutput(output, { replace: force, binary: false, signal });
  await using progress = new BarLine(io.stderr);
  const gaps = new Set<string>();
  let [answers, withoutInput] = [0, 0];
  const lines = client.flaggedAnswers({
    ...filters,
    onGap: (gap) => gaps.add(gap),
    onProgress: (read) => progress.draw(() => `read ${counted(read, "conversation")}`),
  });
  for await (const line of lines) {
    if (file === undefined) await progress.clear();
    await (file ?? io.stdout).write(encodeUtf8(`${safeJson(line)}\n`));
    answers += 1;
    if (line.input === null) withoutInput += 1;
  }
  await file?.publish();
  await progress.clear();
  for (const gap of gaps) await notify(session, "incomplete", `incomplete: ${escapeText(gap)}`);
  if (filters.finish && (filters.failed === true || filters.error))
    await notify(
      session,
      "incomplete",
      "incomplete: only conversations with both a failure and such an answer were read; to get all, download once with each filter",
    );
  const lacking = withoutInput === 0 ? "" : `, ${withoutInput} without a stored input`;
  const message =
    answers === 0
      ? "no answer of these conversations is flagged: it needs a thumb down or a note, or add --failed or --finish"
      : `${counted(answers, "flagged answer")}${lacking}; an erasure in the ledger cannot reach this copy`;
  await notify(session, answers === 0 ? "empty" : "downloaded", message, { answers, withoutInput });
}
