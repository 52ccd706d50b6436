import type { JSX } from "preact";
import { Text } from "../shell/parts.tsx";

/** The server's reasons for an incomplete answer. */
export function Gaps({ of = [] }: { readonly of: readonly string[] | undefined }): JSX.Element | null {
  return of.length === 0 ? null : (
    <p class="note">
      Incomplete: <Text of={of.join("; ")} />.
    </p>
  );
}
