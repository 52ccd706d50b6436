import type { JSX } from "preact";
import { useRef, useState } from "preact/hooks";
import { readFailure } from "../../src/client/failure.ts";
import { lacksWitnesses } from "../../src/client/make-evidence.ts";
import { pause } from "../../src/client/pause.ts";
import { fileName, save } from "../proof/save.ts";
import { Command } from "../shell/copy.tsx";
import { useAction } from "../shell/loading.ts";
import { Problem, Text } from "../shell/parts.tsx";
import { pageLink } from "../shell/router.ts";
import { serverUrl } from "../shell/server.ts";
import { cosignedEvidence, type ShownEntry, signedEvidence } from "./checked-evidence.ts";

const pollMs = 500;

export function Evidence(shown: ShownEntry): JSX.Element {
  const { contextId, entry } = shown;
  const { run, problem, isBusy } = useAction();
  const [saved, setSaved] = useState("");
  const [isHeldUp, setHeldUp] = useState(false);
  const wantsWitnesses = useRef(true);
  const button = useRef<HTMLButtonElement>(null);
  const name = fileName(`${contextId}-${entry.sequence}.tlog-proof`);
  const keep = (text: string, words: string): void => {
    save(name, new Blob([text]));
    setHeldUp(false);
    setSaved(words);
  };
  const download = async (signal: AbortSignal): Promise<void> => {
    setSaved("");
    setHeldUp(false);
    while (wantsWitnesses.current) {
      try {
        const { text, cosigners } = await cosignedEvidence(shown, signal);
        return keep(text, cosigners.length === 0 ? "" : cosignedWords(cosigners));
      } catch (error) {
        if (lacksWitnesses(error)) return keep(await signedEvidence(shown, signal), "");
        const { reason } = readFailure(error);
        setHeldUp(reason === "NOT_COSIGNED_YET" || reason === "QUORUM_NOT_MET");
        if (reason !== "NOT_COSIGNED_YET") throw error;
      }
      await pause(pollMs, signal);
    }
    keep(await signedEvidence(shown, signal), "Saved without witnesses: the operator alone has signed it.");
  };
  // A download that waits already sees the choice at its next turn.
  const ask = (withWitnesses: boolean): void => {
    wantsWitnesses.current = withWitnesses;
    button.current?.focus();
    run(download);
  };
  const dashes = contextId.startsWith("-") ? ["--"] : [];
  return (
    <>
      <div>
        <div class="heading">
          <button ref={button} type="button" class="primary" aria-busy={isBusy} onClick={() => ask(true)}>
            Evidence
          </button>
          <p class="grow muted">
            A file that anyone with the key can <a href={pageLink("verify")}>verify</a> offline. It has the
            metadata, and of the payload only the size and hash.
          </p>
        </div>
        <p role="status" class="outcome">
          {isBusy && isHeldUp ? "Waiting for the next round of the witnesses." : saved && <Text of={saved} />}
        </p>
      </div>
      <Problem text={problem} />
      {isHeldUp && (
        <p>
          <button type="button" onClick={() => ask(false)}>
            Save without witnesses
          </button>
        </p>
      )}
      <Command
        name="the command for the evidence"
        words={[
          "converge-ledger",
          "prove",
          "--url",
          serverUrl,
          "-o",
          name,
          ...dashes,
          `${contextId}@${entry.sequence}`,
        ]}
      />
      <Command
        name="the command for the key"
        words={["converge-ledger", "key", "--url", serverUrl, ...dashes, contextId]}
      />
    </>
  );
}

function cosignedWords(names: readonly string[]): string {
  const caveat = isSecureContext ? "" : " No signature was checked.";
  return `Saved, cosigned by ${names.join(", ")}, according to the server's own policy.${caveat}`;
}
