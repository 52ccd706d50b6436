import type { JSX } from "preact";
import { checkSignatures } from "../../src/client/check-signatures.ts";
import { sameBytes } from "../../src/core/same-bytes.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import { formatEvidence, leafHash, openEvidence } from "../../src/proofs/tlog/evidence.ts";
import { parseVerifierKey } from "../../src/proofs/tlog/verifier-key.ts";
import { isIntact } from "../proof/check-window.ts";
import { pageHasher } from "../proof/hasher.ts";
import { fileName, save } from "../proof/save.ts";
import { Command } from "../shell/copy.tsx";
import { useAction } from "../shell/loading.ts";
import { Problem } from "../shell/parts.tsx";
import { pageLink } from "../shell/router.ts";
import { ledger, serverUrl } from "../shell/server.ts";

export interface ShownEntry {
  readonly contextId: string;
  readonly entry: Entry;
}

export function Evidence({ contextId, entry }: ShownEntry): JSX.Element {
  const { run, problem, isBusy } = useAction();
  const name = fileName(`${contextId}-${entry.sequence}.tlog-proof`);
  const download = async (signal: AbortSignal): Promise<void> =>
    save(name, new Blob([await evidenceOf(contextId, entry, signal)]));
  const dashes = contextId.startsWith("-") ? ["--"] : [];
  return (
    <>
      <div class="heading">
        <button type="button" class="primary" aria-busy={isBusy} onClick={() => run(download)}>
          Evidence
        </button>
        <p class="grow muted">
          A file that anyone with the key can <a href={pageLink("verify")}>verify</a> offline. It has the
          metadata, and of the payload only the size and hash.
        </p>
      </div>
      <Problem text={problem} />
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

/** Like `prove`, it checks the answer with the keys that the server names. That trusts nothing: it keeps a useless file from being saved. */
async function evidenceOf(contextId: string, entry: Entry, signal: AbortSignal): Promise<string> {
  const { sequence } = entry;
  const [hasher, { record, proof, checkpoint }, { verifierKeys }] = await Promise.all([
    pageHasher(),
    ledger.integrity.proveInclusion(contextId, { sequence, checkpoint: true }, { signal }),
    ledger.integrity.verifierKeys({ contextId }, { signal }),
  ]);
  if (!isIntact(contextId, entry, hasher) || !sameBytes(leafHash(record, hasher), entry.contentHash))
    throw new Error("Not saved: the evidence is not of the entry that is shown. Reload the page.");
  const file = { record, checkpoint, index: Number(sequence) - 1, hashes: proof?.hashes ?? [] };
  const opened = openEvidence(file, {
    hasher,
    keys: verifierKeys.map((key) => parseVerifierKey(key, hasher)),
  });
  if (opened.kind === "mismatch") throw new Error(`Not saved: ${opened.message}. Try again.`);
  if (isSecureContext) await checkSignatures(opened.signatures);
  return formatEvidence(file);
}
