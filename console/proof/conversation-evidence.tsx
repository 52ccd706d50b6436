import type { JSX } from "preact";
import { Command } from "../shell/copy.tsx";
import { pageLink } from "../shell/router.ts";
import { ledger, serverUrl } from "../shell/server.ts";
import { pageHasher } from "./hasher.ts";
import { type Attempt, type Made, SaveEvidence, unwitnessedWords } from "./save-evidence.tsx";
import { fileName } from "./save.ts";
import { noWebCrypto } from "./trusted-key.tsx";

/** `id` is any context of the conversation. */
export function ConversationEvidence({ id }: { readonly id: string }): JSX.Element {
  const name = fileName(`${id}.html`);
  return (
    <section class="card page" aria-label="Evidence of the conversation">
      <SaveEvidence label="Save as evidence" name={name} make={(attempt) => madeFile(id, attempt)}>
        One file that an outsider can read, print and <a href={pageLink("verify")}>verify</a> offline. It has
        every entry in full, <strong>also system prompts and state</strong>. A later erasure does not reach
        it.
      </SaveEvidence>
      <Command
        name="the command for the evidence"
        words={["converge-ledger", "prove", `--conversation=${id}`, "--url", serverUrl, "-o", name]}
      />
    </section>
  );
}

async function madeFile(id: string, attempt: Attempt): Promise<Made> {
  if (noWebCrypto)
    throw new Error(
      `Not saved, because the file cannot be checked: ${noWebCrypto}, or use the command below.`,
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
    others.length > 0 && `It also has spans of conversations that share a trace: ${others.join(", ")}.`,
    missing.length > 0 && `It is incomplete: it lacks ${missing.join(", ")}.`,
    `The reader needs the “key for verifiers”. Send it separately from the file: ${keys.join(" ")}`,
  ];
  return { text, outcome: sentences.filter(Boolean).join(" ") };
}
