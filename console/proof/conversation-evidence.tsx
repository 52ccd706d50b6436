/**
 * Makes the evidence of a conversation, and lists what the file holds before it is saved.
 *
 * @module
 */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { useLoaded } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { Snippet } from "../shell/copy.tsx";
import { ledger } from "../shell/server.ts";
import { pageHasher } from "./hasher.ts";
import { type Attempt, isHeldUpByWitnesses } from "./save-evidence.tsx";
import { save } from "./save.ts";
import { noWebCrypto } from "./trusted-key.tsx";

interface Choices {
  readonly complete: boolean;
  readonly withEarlierWordings: boolean;
  readonly withFeedback: boolean;
  readonly unwitnessed: boolean;
}

interface Prepared {
  readonly text: string;
  readonly beyondPage: readonly string[];
  readonly remarks: readonly string[];
  readonly keys: readonly string[];
}

const namesShown = 200;

/** `id` is any context of the conversation. */
export function ConversationEvidence({ id }: { readonly id: string }): JSX.Element {
  const [choices, setChoices] = useState<Choices>({
    complete: false,
    withEarlierWordings: false,
    withFeedback: false,
    unwitnessed: false,
  });
  const [isHeldUp, setHeldUp] = useState(false);
  const [saved, setSaved] = useState<Prepared>();
  const {
    value: file,
    problem,
    retry,
  } = useLoaded<Prepared>(
    (signal) =>
      prepare(id, { ...choices, signal, onWait: () => setHeldUp(true) }).catch((error: unknown) => {
        if (isHeldUpByWitnesses(error)) setHeldUp(true);
        throw error;
      }),
    [id, choices],
  );
  const choice = (name: keyof Choices, label: string): JSX.Element => (
    <label class="choice">
      <input
        type="checkbox"
        checked={choices[name]}
        onChange={() => setChoices({ ...choices, [name]: !choices[name] })}
      />
      {label}
    </label>
  );
  const onSave = (): void => {
    if (file === undefined) return;
    save(choices.complete ? `${id}-complete.html` : `${id}.html`, new Blob([file.text]));
    setSaved(file);
  };
  const progress =
    isHeldUp && !choices.unwitnessed ? "Waiting for the next round of the witnesses." : "Making the file…";
  return (
    <>
      <p>One file that an outsider can read, print and verify. A later erasure does not reach it.</p>
      {choice(
        "withEarlierWordings",
        "Include removed messages and earlier wordings, which may have been redacted",
      )}
      {choice("withFeedback", "Include feedback: thumbs, scores and notes")}
      {choice("complete", "Complete: every entry, also notes, configuration and other people's spans")}
      {isHeldUp && choice("unwitnessed", "Without witnesses")}
      {file && <Contents of={file} />}
      <Problem text={problem} onRetry={retry} />
      <p class="heading">
        <button type="button" class="primary" disabled={file === undefined} onClick={onSave}>
          Save the file
        </button>
        <span role="status">{file ? saved === file && "Saved." : !problem && progress}</span>
      </p>
    </>
  );
}

function Contents({ of: { beyondPage, remarks, keys } }: { readonly of: Prepared }): JSX.Element {
  return (
    <>
      <section>
        <h3>Beyond its page, the file holds</h3>
        <ul class="sentences">
          {beyondPage.map((line) => (
            <li>
              <Text of={line} />
            </li>
          ))}
          {beyondPage.length === 0 && <li>ids, times, types and counts; nothing else was found</li>}
        </ul>
      </section>
      <p>
        <Text of={remarks.join(" ")} />
      </p>
      <p>The reader needs this “key for verifiers”. Send it separately from the file.</p>
      <Snippet name="the key" text={keys.join("\n")} />
    </>
  );
}

async function prepare(id: string, options: Attempt & Choices): Promise<Prepared> {
  if (noWebCrypto)
    throw new Error(
      `The file cannot be checked here: ${noWebCrypto}, or use converge-ledger prove --conversation.`,
    );
  const { proveConversation } = await import("../../src/answers/evidence/make.ts");
  const { beyondPageLines } = await import("../../src/answers/evidence/beyond-page.ts");
  const { entryCountsOf } = await import("../../src/answers/evidence/page.ts");
  const made = await proveConversation(ledger, id, { ...options, hasher: await pageHasher() });
  const { text, reading, contexts, keys } = made;
  const { missing } = reading;
  const { all, withheld } = entryCountsOf(made);
  const others = [...new Set(reading.members.flatMap(({ sharedWith }) => sharedWith))];
  const remarks = [
    options.complete
      ? "The complete file has all that is stored, also system prompts and state."
      : `The extract withholds ${withheld} of ${all} entries. That they hold no further message is the operator's signed word.`,
    others.length > 0 && `It also has parts of conversations that share a trace: ${others.join(", ")}.`,
    missing.length > 0 && `It is incomplete: it lacks ${missing.join(", ")}.`,
    contexts.every(({ proven }) => proven.cosigners)
      ? "It has the signatures of witnesses."
      : "The operator alone has signed it, without witnesses.",
    ...made.warnings.map((warning) => `Note: ${warning}.`),
  ].filter((remark) => remark !== false);
  return { text, beyondPage: beyondPageLines(made.beyondPage, namesShown), remarks, keys };
}
