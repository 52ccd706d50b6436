import { signal } from "@preact/signals";
import type { JSX } from "preact";
import { useRef } from "preact/hooks";
import { parseVerifierKey } from "../../src/core/tlog/verifier-key.ts";
import { useAction, useLoaded } from "../shell/loading.ts";
import { Problem, submitted, Text } from "../shell/parts.tsx";
import { ledger } from "../shell/server.ts";
import { pageHasher } from "./hasher.ts";
import { keysIn, widened } from "./keys.ts";
import { forget, nameIn, trust, trustedKeys } from "./trust.ts";

/** Why the log of the context on the page does not match. */
export const alarm = signal<string | undefined>(undefined);

export const noWebCrypto = isSecureContext
  ? undefined
  : "browsers have no WebCrypto over plain HTTP; open the console over https or from localhost";

/** The newest key of a context, as the server names it. */
interface Offer {
  readonly contextKey: string;
  readonly signerKey: string;
}

async function offerOf(contextId: string, signal: AbortSignal): Promise<Offer> {
  const hasher = await pageHasher();
  const [contextKey = ""] = (await ledger.integrity.verifierKeys({ contextId }, { signal })).verifierKeys;
  const key = parseVerifierKey(contextKey, hasher);
  return { contextKey, signerKey: widened(key, key.name, hasher) };
}

/** Says which key is trusted, and lets the user change that. */
export function TrustedKey({
  contextId,
  isOpen = false,
}: {
  readonly contextId: string;
  readonly isOpen?: boolean;
}): JSX.Element {
  const details = useRef<HTMLDetailsElement>(null);
  const { value: offer, problem } = useLoaded<Offer>(
    async (signal, before) => {
      const now = await offerOf(contextId, signal);
      // The key that the user is comparing must be the one that the button accepts.
      return details.current?.open ? (before ?? now) : now;
    },
    [contextId],
    10_000,
  );
  const action = useAction();
  if (noWebCrypto) return <p class="muted">Signatures cannot be checked: {noWebCrypto}.</p>;
  const keys = trustedKeys.value;
  const current = keys.find((key) => key === offer?.signerKey || key === offer?.contextKey);
  const change = (work: () => unknown): void =>
    action.run(async () => {
      await work();
      details.current?.querySelector("summary")?.focus();
    });
  const onSubmit = submitted((field, form) =>
    change(async () => {
      const hasher = await pageHasher();
      trust(keysIn(field("key"), hasher).map((key) => widened(key, nameIn(offer?.contextKey ?? ""), hasher)));
      form.reset();
    }),
  );
  const other = offer ? "The server has a key that you do not trust yet" : "Trusted keys";
  const none = keys.length === 0 ? "Trust a key to check signatures" : other;
  return (
    <div class="page trust">
      <details ref={details} open={isOpen}>
        <summary>
          <Text of={current ? `Trusted key: ${current.split("+", 2).join("+")}` : none} />
        </summary>
        <div class="card page">
          {keys.map((key) => (
            <Key key={key} text={key} button="Forget" onClick={() => change(() => forget(key))} />
          ))}
          <p>
            Paste the key that the server prints when it starts, or that <code>converge-ledger key</code>{" "}
            prints. This browser keeps it for all contexts that the node signs.
          </p>
          <form class="row" onSubmit={onSubmit}>
            <label class="grow">
              Verifier key
              <input name="key" autocomplete="off" spellcheck={false} required />
            </label>
            <button class="primary">Trust</button>
          </form>
          <Problem text={action.problem ?? problem} />
          {offer && !current && (
            <>
              <p>
                {novelty(offer.signerKey, keys)} Anyone between you and the server could have replaced it, so
                compare it with the operator's first.
              </p>
              <Key
                text={offer.signerKey}
                button="Accept this key"
                onClick={() => change(() => trust([offer.signerKey]))}
              />
            </>
          )}
        </div>
      </details>
      <Problem text={alarm.value} />
    </div>
  );
}

function novelty(offered: string, keys: readonly string[]): string {
  const nodeOf = (key: string): string | undefined => key.split(/[@+]/, 1)[0];
  if (keys.map(nameIn).includes(nameIn(offered))) return "The node has a new key, as after a rotation.";
  if (keys.map(nodeOf).includes(nodeOf(offered)))
    return "This key is of another generation: after a restore or a fork, entries that were signed before may be gone.";
  return keys.length > 0
    ? "Another node signs this context, with this key."
    : "Or accept the key that the server sent.";
}

function Key({
  text,
  button,
  onClick,
}: {
  readonly text: string;
  readonly button: string;
  readonly onClick: () => void;
}): JSX.Element {
  return (
    <div class="command">
      <code>
        <Text of={text} />
      </code>
      <button type="button" onClick={onClick}>
        {button}
      </button>
    </div>
  );
}
