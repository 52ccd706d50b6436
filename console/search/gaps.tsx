import type { JSX } from "preact";
import { Text } from "../shell/parts.tsx";

interface GapsProps {
  readonly title: string;
  readonly gaps: readonly string[];
}

/** The server's reasons why an answer is incomplete. */
export function Gaps({ title, gaps }: GapsProps): JSX.Element | null {
  return gaps.length === 0 ? null : (
    <div class="search-gaps warn" role="status">
      <strong>{title}</strong>
      <ul>
        {gaps.map((gap) => (
          <li>
            <Text of={gap} />
          </li>
        ))}
      </ul>
    </div>
  );
}
