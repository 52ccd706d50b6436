import type { JSX } from "preact";
import type { CallUsage } from "../../src/client/usage.ts";
import { Command } from "../shell/copy.tsx";
import { count, counted } from "../shell/format.ts";
import { ShortList } from "../shell/lists.tsx";
import { Text } from "../shell/parts.tsx";
import { serverUrl } from "../shell/server.ts";

/** Names the models whose calls are in no sum of costs, with the remedy. */
export function MissingPrices({ models }: { readonly models: readonly CallUsage[] }): JSX.Element | null {
  const unpriced = models
    .filter((model) => unpricedCallsOf(model) > 0)
    .sort((a, b) => unpricedCallsOf(b) - unpricedCallsOf(a));
  if (unpriced.length === 0) return null;
  return (
    <ShortList name="Models without a price" items={unpriced}>
      {(model) => <MissingPrice model={model} />}
    </ShortList>
  );
}

function MissingPrice({ model }: { readonly model: CallUsage }): JSX.Element {
  const obstacle = obstacleOf(model);
  return (
    <div class="titled">
      <p>
        <strong>
          <Text of={model.name || "(no name)"} />
        </strong>
        : no price for {count(unpricedCallsOf(model))} of {counted(model.calls, "call")}.{" "}
        <span class="muted">
          {obstacle ??
            "Set one in dollars for a million tokens. It applies to past calls that told their tokens."}
        </span>
      </p>
      {obstacle === undefined && <Command name="the command" words={priceCommand(model.name)} />}
    </div>
  );
}

/** Returns why no price would help. */
function obstacleOf(model: CallUsage): string | undefined {
  const { name, tokens, failures, spend } = model;
  const hasTokens = Number(tokens ?? 0) > 0;
  const lacksPrice = hasTokens && spend?.total === undefined;
  if (!lacksPrice && unpricedCallsOf(model) <= failures) return "A failed call usually has no tokens.";
  if (name === "") return "The application does not name the model.";
  return hasTokens ? undefined : "The application does not send the tokens.";
}

function unpricedCallsOf({ spend }: CallUsage): number {
  return spend?.unpricedCalls ?? 0;
}

/** A stored name must not pass for a flag. */
function priceCommand(model: string): string[] {
  const flags = ["--input", "N", "--output", "N", "--url", serverUrl];
  const rest = model.startsWith("-") ? [...flags, "--", model] : [model, ...flags];
  return ["converge-ledger", "prices", "set", ...rest];
}
