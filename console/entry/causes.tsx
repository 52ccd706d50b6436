import type { JSX } from "preact";
import { parseCauses, referenceText } from "../../src/core/causes.ts";
import { causesMetadataName } from "../../src/core/entry.ts";
import { hex } from "../../src/core/hex.ts";
import { limits } from "../../src/core/limits.ts";
import { Fact } from "../proof/facts.tsx";
import { count } from "../shell/format.ts";
import { Text } from "../shell/parts.tsx";
import { entryLink } from "../shell/router.ts";

/** The causes that an entry names, as a line of its facts. A loaded snapshot can have more than an append. */
export function Causes({
  metadata,
}: {
  readonly metadata: Readonly<Record<string, string>>;
}): JSX.Element | null {
  const causes = parseCauses(metadata[causesMetadataName]);
  return causes.length === 0 ? null : (
    <Fact name="Causes">
      <ul class="causes" aria-label="Causes">
        {causes.slice(0, limits.causesMax).map((cause) => (
          <li>
            <a
              href={entryLink(cause.contextId, BigInt(cause.sequence))}
              title={`Hash ${hex(cause.contentHash)}`}
            >
              <Text of={referenceText(cause)} />
            </a>
          </li>
        ))}
        {causes.length > limits.causesMax && <li>and {count(causes.length - limits.causesMax)} more</li>}
      </ul>
    </Fact>
  );
}
