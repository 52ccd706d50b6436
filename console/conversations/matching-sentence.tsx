import type { JSX } from "preact";
import { parseQueryText } from "../../src/indexes/search/text/query-text.ts";
import { plainLine } from "../markdown/plain-line.ts";
import { markedPieces } from "../search/marks.ts";
import { Text } from "../shell/parts.tsx";

interface SentenceProps {
  readonly role: string;
  readonly excerpt: string;
  readonly words: string;
}

/** The speaker and the sentence of a hit, with the searched words marked. */
export function MatchingSentence({ role, excerpt, words }: SentenceProps): JSX.Element {
  const pieces = markedPieces(plainLine(excerpt, role), new Set(parseQueryText(words).words));
  return (
    <p class="row-outcome outcome-match marked">
      {role !== "" && (
        <b>
          <Text of={role} />:{" "}
        </b>
      )}
      {pieces.map((piece, index) =>
        index % 2 === 0 ? (
          <Text of={piece} />
        ) : (
          <mark>
            <Text of={piece} />
          </mark>
        ),
      )}
    </p>
  );
}
