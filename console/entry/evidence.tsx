import type { JSX } from "preact";
import { readFailure } from "../../src/client/failure.ts";
import { lacksWitnesses } from "../../src/client/make-evidence.ts";
import { pause } from "../../src/client/pause.ts";
import {
  type Attempt,
  cosignedWords,
  type Made,
  SaveEvidence,
  unwitnessedWords,
} from "../proof/save-evidence.tsx";
import { fileName } from "../proof/file-name.ts";
import { Command } from "../shell/copy.tsx";
import { pageLink } from "../shell/router.ts";
import { serverUrl } from "../shell/server.ts";
import { cosignedEvidence, type ShownEntry, signedEvidence } from "./checked-evidence.ts";

const pollMs = 500;

export function Evidence(shown: ShownEntry): JSX.Element {
  const { contextId, entry } = shown;
  const name = fileName(`${contextId}-${entry.sequence}.tlog-proof`);
  const dashes = contextId.startsWith("-") ? ["--"] : [];
  return (
    <>
      <SaveEvidence label="Evidence" name={name} make={(attempt) => make(shown, attempt)}>
        A file that anyone with the key can <a href={pageLink("verify")}>verify</a> offline. It has the
        metadata, and of the payload only the size and hash.
      </SaveEvidence>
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

async function make(shown: ShownEntry, { unwitnessed, onWait, signal }: Attempt): Promise<Made> {
  if (unwitnessed) return { text: await signedEvidence(shown, signal), outcome: unwitnessedWords };
  for (;;) {
    try {
      const { text, cosigners } = await cosignedEvidence(shown, signal);
      return { text, outcome: cosigners.length === 0 ? "" : cosignedWords(cosigners) };
    } catch (error) {
      if (lacksWitnesses(error)) return { text: await signedEvidence(shown, signal), outcome: "" };
      if (readFailure(error).reason !== "NOT_COSIGNED_YET") throw error;
    }
    onWait();
    await pause(pollMs, signal);
  }
}
