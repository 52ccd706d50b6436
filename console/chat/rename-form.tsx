import type { JSX } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { limits } from "../../src/core/limits.ts";
import { useAction } from "../shell/loading.ts";
import { Problem, submitted } from "../shell/parts.tsx";
import { ledger } from "../shell/server.ts";

interface Props {
  readonly id: string;
  readonly title: string;
  /** Gets the title that the conversation has afterwards. */
  readonly onRenamed: (title: string) => void;
}

export function RenameForm({ id, title, onRenamed }: Props): JSX.Element {
  const { run, isBusy, problem } = useAction();
  const input = useRef<HTMLInputElement>(null);
  // The dialog gives the focus to its first button when it opens.
  useEffect(() => {
    const frame = requestAnimationFrame(() => input.current?.select());
    return () => cancelAnimationFrame(frame);
  }, []);
  const onSubmit = submitted((field) =>
    run(async () => {
      const answer = await ledger.setTitle(id, field("title"));
      input.current?.closest("dialog")?.close();
      onRenamed(answer.title);
    }),
  );
  return (
    <form class="note-form" onSubmit={onSubmit}>
      <input
        ref={input}
        name="title"
        aria-label="Title"
        dir="auto"
        autocomplete="off"
        defaultValue={title}
        maxLength={limits.titleLengthMax}
        readOnly={isBusy}
      />
      <p class="remark">Leave it empty to return to the conversation's own title or first question.</p>
      <p>
        <button class="primary" aria-busy={isBusy}>
          Save the title
        </button>
      </p>
      <Problem text={problem} />
    </form>
  );
}
