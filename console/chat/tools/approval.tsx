import type { ComponentChildren, JSX } from "preact";
import type { Message } from "../../../src/readers/message.ts";
import type { Pause } from "../../context/approvals.ts";
import { Value } from "../../conversation/value.tsx";
import { PlainText } from "../../payload/bounded.tsx";
import { Text, Time } from "../../shell/parts.tsx";

interface Props {
  readonly of: readonly Pause[];
  /** Returns the links and the proof state of the entry that a message came from. */
  readonly source: (message: Message) => ComponentChildren;
}

/** What a person was asked about a tool call, and what they answered. */
export function Approval({ of: pauses, source }: Props): JSX.Element {
  return (
    <ol class="approval" aria-label="Approval">
      {pauses.map(({ message, notice, details }) => (
        <li>
          <div class="message-head">
            <b>{stepName(notice)}</b>
            {message.timeNs !== undefined && <Time ns={message.timeNs} />}
            {source(message)}
          </div>
          {notice.pause?.approval === undefined && <PlainText of={notice.text} />}
          {details.map(({ label, value }) => (
            <div class="approval-detail">
              <span class="remark">
                <Text of={label} />
              </span>
              <Value of={value} isOpen={false} />
            </div>
          ))}
        </li>
      ))}
    </ol>
  );
}

const approvalNames = { asked: "Approval requested", approved: "Approved", rejected: "Rejected" } as const;

function stepName({ pause }: Pause["notice"]): string {
  if (pause?.approval !== undefined) return approvalNames[pause.approval];
  return pause?.isAnswer ? "Answered" : "Asked";
}
