/**
 * The first screen of a ledger without conversations.
 *
 * @module
 */

import type { JSX } from "preact";
import { commandLine } from "../../src/core/command-line.ts";
import { readOverview } from "../home/overview.ts";
import { Senders } from "../more/senders.tsx";
import { Command, Snippet } from "../shell/copy.tsx";
import { useLoaded } from "../shell/loading.ts";
import type { Parent } from "../shell/parts.tsx";
import { caller, may, serverUrl } from "../shell/server.ts";
import { otelVariables } from "./otel-variables.ts";

/** The name in the package registries is not ours, so the client is never installed by its name. */
const installFromRelease = 'pip install "$(ls converge_ledger-*.whl)[langgraph]"';

export function Beginning(): JSX.Element {
  const seesAll = may("read:*");
  return (
    <>
      <div class="welcome">
        <h2>
          {seesAll ? "There are no conversations yet" : "There is no conversation that this token may read"}
        </h2>
        <p class="muted">They appear here as soon as an agent sends them.</p>
      </div>
      <Senders hideIfNone />
      {seesAll && <Ways />}
    </>
  );
}

function Ways(): JSX.Element {
  const { value: installation } = useLoaded(
    async (signal) => (may("operate") ? await readOverview("installation", {}, signal) : undefined),
    [],
  );
  const program = installation?.command ?? ["converge-ledger"];
  const client = installation?.pythonClient ?? "";
  const needsToken = caller.value?.id !== "";
  const python = [
    "from converge_ledger.langgraph import LedgerSaver",
    `graph = builder.compile(checkpointer=LedgerSaver(${JSON.stringify(serverUrl)}))`,
  ];
  return (
    <div class="card flush ways">
      {needsToken && (
        <Way title="A token" text="This ledger needs one from every sender.">
          <p>
            Export a token that may read and append as <code>CONVERGE_LEDGER_TOKEN</code>. The lines below use
            it.
          </p>
        </Way>
      )}
      <Way
        title="OpenTelemetry"
        text="Set these variables, and start your program. Give each application its own service name."
      >
        <Snippet name="the variables" text={otelVariables(needsToken)} />
      </Way>
      <Way
        title="LangGraph"
        text={`Install the client${client === "" ? " in the folder with the release's files" : ""}, and make the ledger the checkpointer.`}
      >
        <Snippet
          name="the line that installs the client"
          text={client === "" ? installFromRelease : commandLine(["pip", "install", `${client}[langgraph]`])}
        />
        <Snippet name="the Python code" text={python.join("\n")} />
      </Way>
      <Way title="By hand" text="Send a first message.">
        <Snippet name="the command" text={firstMessage(needsToken)} />
      </Way>
      <Way
        title="Look around first"
        text="Start a temporary ledger with a month of examples, on the server's machine."
      >
        <Command name="the demo command" words={[...program, "demo"]} />
      </Way>
    </div>
  );
}

function Way({
  title,
  text,
  children,
}: Parent & { readonly title: string; readonly text: string }): JSX.Element {
  return (
    <section>
      <div>
        <h3>{title}</h3>
        <p class="muted">{text}</p>
      </div>
      <div class="page">{children}</div>
    </section>
  );
}

function firstMessage(needsToken: boolean): string {
  const url = `${serverUrl}/v1/contexts/demo/entries?key=messages`;
  const command = commandLine(["curl", "-d", '{"role":"user","content":"Hello"}', url]);
  return needsToken ? `${command} -H "Authorization: Bearer $CONVERGE_LEDGER_TOKEN"` : command;
}
