import type { JSX } from "preact";
import type { ProvenEvidence } from "../../src/client/evidence.ts";
import { hex } from "../../src/core/hex.ts";
import type { Words } from "../../src/core/tlog/in-words.ts";
import { signerName } from "../../src/core/tlog/verifier-key.ts";
import { Fact } from "../proof/facts.tsx";
import { count } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";

export function Conclusions({ shown, notShown }: Words): JSX.Element {
  const list = (title: string, sentences: readonly string[]): JSX.Element => (
    <div>
      <h2>{title}</h2>
      <ul class="sentences" aria-label={title}>
        {sentences.map((sentence) => (
          <li>
            <Text of={sentence} />
          </li>
        ))}
      </ul>
    </div>
  );
  return (
    <div class="beside">
      {list("This shows", shown)}
      {list("Not proven", [...notShown, "who owns a key, or that nothing was erased since"])}
    </div>
  );
}

/** Lines of a `dl.facts`: what was signed, and by whom. */
export function SignatureFacts({ of }: { readonly of: ProvenEvidence }): JSX.Element {
  const { checkpoint, signers, unknown, head, cosigners = [], stamp } = of;
  return (
    <>
      {head && <Fact name="Context" text={treeText(head)} />}
      <Fact name={head ? "Log of logs" : "Checkpoint"} text={treeText(checkpoint)} />
      <Fact name="Signed by" text={signers.map(signerName).join("\n")} />
      {cosigners.map(({ name, key, time }) => (
        <Fact name="Cosigned by" text={`${name} (${signerName(key)}) at ${time.toISOString()}`} />
      ))}
      {stamp && (
        <Fact name="Stamp">
          <code>{new Date(stamp.timeMs).toISOString()}</code> Its authority is not checked in the browser.
        </Fact>
      )}
      <Fact name="Not checked" text={unknown.join("\n")} />
    </>
  );
}

function treeText(tree: { readonly size: number; readonly root: Uint8Array }): string {
  return `size ${count(tree.size)}, root ${hex(tree.root)}`;
}
