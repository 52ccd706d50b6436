import type { JSX } from "preact";
import { ledger } from "../shell/server.ts";
import { pageHasher } from "./hasher.ts";
import { type Attempt, type Made, SaveEvidence, unwitnessedWords } from "./save-evidence.tsx";
import { fileName } from "./save.ts";
import { noWebCrypto } from "./trusted-key.tsx";

/** `id` is any context of the conversation. */
export function ConversationEvidence({ id }: { readonly id: string }): JSX.Element {
  return (
    <div class="conversation-evidence">
      <SaveEvidence
        label="Save as evidence"
        name={fileName(`${id}.html`)}
        make={(attempt) => madeFile(id, attempt)}
      >
        One file for an outsider
      </SaveEvidence>
    </div>
  );
}

async function madeFile(id: string, attempt: Attempt): Promise<Made> {
  if (noWebCrypto)
    throw new Error(
      `Not saved, because the file cannot be checked: ${noWebCrypto}, or use converge-ledger prove --conversation.`,
    );
  const { proveConversation } = await import("../../src/conversations/evidence/make.ts");
  const { text, conversation, contexts, missing, keys } = await proveConversation(ledger, id, {
    ...attempt,
    hasher: await pageHasher(),
  });
  const others = [...new Set(conversation.members.flatMap(({ sharedWith }) => sharedWith))];
  const sentences = [
    contexts.every(({ proven }) => proven.cosigners)
      ? "Saved, with the signatures of witnesses."
      : unwitnessedWords,
    "The file has every entry in full, also system prompts and state. A later erasure does not reach it.",
    others.length > 0 && `It also has spans of conversations that share a trace: ${others.join(", ")}.`,
    missing.length > 0 && `It is incomplete: it lacks ${missing.join(", ")}.`,
    `The reader needs the “key for verifiers”. Send it separately from the file: ${keys.join(" ")}`,
  ];
  return { text, outcome: sentences.filter(Boolean).join(" ") };
}
