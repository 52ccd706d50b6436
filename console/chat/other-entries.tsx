import type { JSX } from "preact";
import { shortened } from "../../src/core/json-view.ts";
import type { Row } from "../context/rows.ts";
import { Fold } from "../payload/bounded.tsx";
import { Payload, Summary } from "../payload/payload.tsx";
import { count } from "../shell/format.ts";
import { Text, Time } from "../shell/parts.tsx";

/** An entry that is no message, or the entries that one erasure has emptied. */
export function OtherEntries({ entries }: Pick<Row, "entries">): JSX.Element | null {
  const [entry] = entries;
  if (entry === undefined) return null;
  if (entry.erased) {
    const { erasedAtNs, by, reason } = entry.erased;
    const subject =
      entries.length === 1
        ? `Entry ${entry.sequence} was`
        : `${count(entries.length)} entries from ${entry.sequence} to ${entries.at(-1)?.sequence} were`;
    return (
      <p class="erased-entries">
        {subject} erased <Time ns={erasedAtNs} /> by <Text of={by} />.{" "}
        <Text of={reason && `Reason: ${reason}`} />
      </p>
    );
  }
  const head = (
    <>
      <b>
        <Text of={shortened(entry.key)} />
      </b>{" "}
      <Summary entry={entry} />
    </>
  );
  return (
    <div class="other">
      <Fold head={head}>
        <Payload entry={entry} />
      </Fold>
    </div>
  );
}
