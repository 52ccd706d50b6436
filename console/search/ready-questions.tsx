import type { JSX } from "preact";
import { address, searchLink } from "../shell/router.ts";
import type { Changes } from "./question.ts";

/** Questions that need no field names. */
export function ReadyQuestions(): JSX.Element {
  const { pathname, search } = address.value;
  // A whole day first, so that the first bar can be compared with the others.
  const since = new Date(Date.now() - 30 * 86_400_000).toISOString().slice(0, 10);
  const failedTools = { "step.kind": "tool", "step.status": "error" };
  const tokens = { "step.kind": "model", since, sum: "step.total_tokens" };
  const questions: Readonly<Record<string, Changes>> = {
    "Which tool calls failed today?": { ...failedTools, since: "00:00" },
    "Which tools fail most?": { ...failedTools, since: "30d", group_by: "step.tool" },
    "How many tokens a day?": { ...tokens, group_by: "day" },
    "Which models use the tokens?": { ...tokens, group_by: "step.model" },
    "How many tokens by day and model?": { ...tokens, group_by: "day,step.model" },
    "Which contexts were busiest today?": { since: "00:00", group_by: "context" },
  };
  return (
    <nav class="chips" aria-label="Ready questions">
      {Object.entries(questions).map(([text, parameters]) => (
        <a
          class="chip"
          href={searchLink(parameters)}
          aria-current={searchLink(parameters) === pathname + search}
        >
          {text}
        </a>
      ))}
    </nav>
  );
}
