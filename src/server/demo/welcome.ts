/**
 * What the demo prints when it is ready.
 *
 * @module
 */

import { agents } from "./agents.ts";
import { badRelease } from "./release/releases.ts";
import { storyInvoice, storyRefund } from "./work/wrong-fact.ts";

export interface Welcome {
  readonly url: string;
  readonly directory: string;
  readonly live: boolean;
  /** The entry of the refund, as CONTEXT@SEQUENCE. */
  readonly refund: string;
  /** The entry of the answer that told the customer of the loss, which names no causes. */
  readonly answer: string;
  readonly verifierKey: string;
}

export function welcomeText({ url, directory, live, refund, answer, verifierKey }: Welcome): string {
  const at = refund.lastIndexOf("@");
  const whyPage = `${url}/console/why/${refund.slice(at + 1)}/${encodeURIComponent(refund.slice(0, at))}`;
  const questions = [
    ["What failed this week, what did it cost, and which tool is slow?", "usage --during 7d"],
    ["What waits for a person?", "conversations --waiting"],
    [`Which conversation mentioned invoice ${storyInvoice}?`, `search '"${storyInvoice}"'`],
    [
      "Which tool calls failed today?",
      "search --where step.kind=tool --where step.status=error --since 00:00",
    ],
    ["How many tokens were used each day?", "count --group-by day --sum step.total_tokens"],
    [`Why was refund ${storyRefund} made?`, `why ${refund}`],
    ["Why was the customer told that the parcel was lost? No causes were named.", `why ${answer}`],
  ];
  return `A month of work by a shop's support, billing and research agents. All of the data is made up.

Open the console: ${url}/console/

  Conversations  Try Failed, Waiting and Flagged. A click on a user shows the person, whom you can forget.
  Usage          Costs are estimates from list prices. ${agents.billing.model} has no price until you set one.

The support chat has been worse since yesterday. To find the cause, open Usage, compare by release, click the failures
of ${badRelease.version}, open a conversation, and press Input beside the failed answer.

Questions to try there, or in another terminal:

${questions.map(([question, command]) => `  ${question}\n    converge-ledger ${command} --url ${url}\n`).join("\n")}
The refund's causes in the console: ${whyPage}

Evidence that you save there can be checked under More, on the Verify page, with this key for verifiers:
${verifierKey}

${live ? "New work keeps arriving. " : ""}Ctrl-C stops the demo and removes its ledger, with anything that you add:
${directory}
`;
}
