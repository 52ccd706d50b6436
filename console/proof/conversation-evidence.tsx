import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { ledger } from "../shell/server.ts";
import { pageHasher } from "./hasher.ts";
import { type Attempt, type Made, SaveEvidence, unwitnessedWords } from "./save-evidence.tsx";
import { fileName } from "./save.ts";
import { noWebCrypto } from "./trusted-key.tsx";

const namesShown = 200;

/** `id` is any context of the conversation. */
export function ConversationEvidence({ id }: { readonly id: string }): JSX.Element {
  const [extract, setExtract] = useState(false);
  return (
    <div class="conversation-evidence">
      <SaveEvidence
        label="Save as evidence"
        name={fileName(extract ? `${id}-extract.html` : `${id}.html`)}
        make={(attempt) => madeFile(id, { ...attempt, extract })}
      >
        One file for an outsider.{" "}
        <label>
          <input
            type="checkbox"
            checked={extract}
            onChange={({ currentTarget }) => setExtract(currentTarget.checked)}
          />{" "}
          Extract: only the entries that its page needs
        </label>
      </SaveEvidence>
    </div>
  );
}

async function madeFile(id: string, attempt: Attempt & { readonly extract: boolean }): Promise<Made> {
  if (noWebCrypto)
    throw new Error(
      `Not saved, because the file cannot be checked: ${noWebCrypto}, or use converge-ledger prove --conversation.`,
    );
  const { proveConversation } = await import("../../src/conversations/evidence/make.ts");
  const { beyondPageLines } = await import("../../src/conversations/evidence/beyond-page.ts");
  const { entryCountsOf } = await import("../../src/conversations/evidence/page.ts");
  const made = await proveConversation(ledger, id, { ...attempt, hasher: await pageHasher() });
  const { text, reading, contexts, missing, keys } = made;
  const { all, withheld } = entryCountsOf(made);
  const beyond = beyondPageLines(made.beyondPage, namesShown);
  const others = [...new Set(reading.members.flatMap(({ sharedWith }) => sharedWith))];
  const sentences = [
    contexts.every(({ proven }) => proven.cosigners)
      ? "Saved, with the signatures of witnesses."
      : unwitnessedWords,
    attempt.extract
      ? `The extract withholds ${withheld} of ${all} entries. That they hold no message is the operator's signed word.`
      : "This is the complete file: it has every entry in full, also system prompts and state.",
    "A later erasure does not reach it.",
    others.length > 0 && `It also has spans of conversations that share a trace: ${others.join(", ")}.`,
    missing.length > 0 && `It is incomplete: it lacks ${missing.join(", ")}.`,
  ];
  const details = [
    ...beyond.map((line) => `Beyond its page, the file holds ${line}.`),
    beyond.length === 0 && "Beyond its page, nothing was found in the file but ids, times, types and counts.",
    beyond.length > 0 &&
      !attempt.extract &&
      "To leave out the entries that the page does not need, tick Extract and save again.",
    ...made.warnings.map((warning) => `Note: ${warning}.`),
    `The reader needs the “key for verifiers”. Send it separately from the file: ${keys.join(" ")}`,
  ];
  return {
    text,
    outcome: sentences.filter(Boolean).join(" "),
    details: details.filter((detail) => detail !== false),
  };
}
