import type { JSX } from "preact";
import { useCallback, useLayoutEffect, useMemo, useState } from "preact/hooks";
import { erasureKey } from "../../src/core/erasure.ts";
import { withoutControls } from "../../src/core/utf8.ts";
import type { Entry } from "../../src/gen/converge/context/v1/context_pb.ts";
import type { Tone } from "../shell/parts.tsx";
import { explain, fetchFromServer, ledger, serverUrl } from "../shell/server.ts";
import type { LogSource } from "./check-window.ts";
import { Prover } from "./prover.ts";
import type { ProofState } from "./state.ts";
import { checkpointMemory as memory, trustedKeys } from "./trust.ts";
import { alarm, noWebCrypto } from "./trusted-key.tsx";

export type { ProofState };
export { TrustedKey } from "./trusted-key.tsx";

const tileMs = 30_000;

/** Checks the entries that a page shows. The function that it returns is another one whenever a state has changed. */
export function useProofs(contextId: string, entries: readonly Entry[]): (entry: Entry) => ProofState {
  const keys = trustedKeys.value;
  const [version, setVersion] = useState({});
  const stop = useMemo(() => new AbortController(), [contextId, keys]);
  const prover = useMemo(() => {
    const { signal } = stop;
    const obstacle = noWebCrypto ?? (keys.length === 0 ? "you do not trust a key yet" : undefined);
    const source = logSource(contextId, signal);
    return new Prover({
      contextId,
      keys,
      obstacle,
      source,
      memory,
      signal,
      explain,
      onChange: () => setVersion({}),
    });
  }, [stop]);
  useLayoutEffect(() => () => stop.abort(), [stop]);
  useLayoutEffect(() => prover.show(entries));
  useLayoutEffect(() => {
    // A page may have several provers. One without an alarm must not clear that of another.
    if (prover.alarm === undefined) return undefined;
    alarm.value = prover.alarm.reason;
    return () => (alarm.value = undefined);
  }, [prover.alarm]);
  return useCallback((entry) => prover.stateOf(entry), [prover, version]);
}

function logSource(contextId: string, signal: AbortSignal): LogSource {
  return {
    checkpoint: async () => (await ledger.integrity.checkpoint({ contextId }, { signal })).checkpoint,
    erasures: (after, limit) => ledger.get(contextId, { key: erasureKey, after, limit, signal }),
    async tile(path) {
      const answer = await fetchFromServer(`${serverUrl}/tlog/contexts/${path}`, {
        // Another ledger may have had this address before.
        cache: "no-store",
        signal: AbortSignal.any([signal, AbortSignal.timeout(tileMs)]),
      });
      const remedy = [400, 404].includes(answer.status)
        ? "; a proxy must pass its paths on without decoding them"
        : "";
      if (!answer.ok) throw new Error(`/tlog/ is answered with status ${answer.status}${remedy}`);
      return new Uint8Array(await answer.arrayBuffer());
    },
  };
}

const tones: Partial<Record<ProofState["kind"], Tone>> = {
  signed: "good",
  "erased, unchecked": "warn",
  "does not match": "bad",
};

const labels: Partial<Record<ProofState["kind"], string>> = {
  unchecked: "not checked yet",
  hashed: "signature not checked",
  "erased, unchecked": "erased, not checked",
};

export function ProofBadge({ state: { kind, reason } }: { readonly state: ProofState }): JSX.Element {
  const usual = kind === "hashed" || kind === "unchecked" ? " usual" : "";
  return (
    <span class={`badge proof ${tones[kind] ?? "plain"}${usual}`} title={withoutControls(reason)}>
      {labels[kind] ?? kind}
    </span>
  );
}
