/**
 * Saves the flagged answers of the list, with their inputs, as JSON Lines.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { ConversationsOptions } from "../../src/client/conversations.ts";
import { save } from "../proof/save.ts";
import { Dialog } from "../shell/dialog.tsx";
import { counted } from "../shell/format.ts";
import { Remarks } from "../shell/lists.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Problem } from "../shell/parts.tsx";
import { ledger } from "../shell/server.ts";

interface DownloadProps {
  readonly filters: ConversationsOptions;
  readonly onClose: () => void;
}

interface Saved {
  readonly answers: number;
  readonly gaps: readonly string[];
}

const gapsShownMax = 5;

/** It begins at once. Closing the dialog stops it. */
export function Download({ filters, onClose }: DownloadProps): JSX.Element {
  const [conversations, setConversations] = useState(0);
  const {
    value: saved,
    problem,
    retry,
  } = useLoaded<Saved>((signal) => saveFlagged(filters, signal, setConversations), []);
  return (
    <Dialog title="Flagged answers" onClose={onClose}>
      <p class="muted">
        The file has the answers of this list with a thumb down or a note, and those that its filters ask for,
        such as failed or cut ones. Each line is JSON, with the input, the answer, the feedback and a link.
      </p>
      <p class="list-notice warn">Erasure cannot reach the file. Delete it when you no longer need it.</p>
      <Problem text={problem && `Nothing was saved: ${problem}`} onRetry={retry} />
      {problem === undefined && (
        <p role="status">
          <b>
            {saved === undefined
              ? `Reading… ${counted(conversations, "conversation")} so far`
              : resultText(saved)}
          </b>
        </p>
      )}
      <Problem text={saved?.gaps.length ? "Some answers may be missing." : undefined} onRetry={retry} />
      <Remarks
        name="Gaps"
        tone="problem"
        texts={saved?.gaps.slice(0, gapsShownMax).map((gap) => `Incomplete: ${gap}`) ?? []}
      />
    </Dialog>
  );
}

function resultText({ answers, gaps }: Saved): string {
  if (answers > 0) return `Saved ${counted(answers, "answer")}.`;
  return `No flagged answer ${gaps.length > 0 ? "was found" : "is in this list"}, so no file was saved.`;
}

async function saveFlagged(
  filters: ConversationsOptions,
  signal: AbortSignal,
  onProgress: (conversations: number) => void,
): Promise<Saved> {
  // The browser can keep blobs on disk.
  const lines: Blob[] = [];
  const gaps = new Set<string>();
  const onGap = (gap: string): unknown => gaps.add(gap);
  for await (const answer of ledger.flaggedAnswers({ ...filters, signal, onProgress, onGap }))
    lines.push(new Blob([`${JSON.stringify(answer)}\n`]));
  signal.throwIfAborted();
  if (lines.length > 0) save(`flagged-answers${gaps.size > 0 ? "-incomplete" : ""}.jsonl`, new Blob(lines));
  return { answers: lines.length, gaps: [...gaps] };
}
