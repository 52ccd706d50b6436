import type { JSX } from "preact";
import type { CallUsage } from "../../src/client/usage.ts";
import { missingPrices, rateFlags, rateUnits } from "../../src/core/price-hints.ts";
import { Command } from "../shell/copy.tsx";
import { count, counted } from "../shell/format.ts";
import { ShortList } from "../shell/lists.tsx";
import { Text } from "../shell/parts.tsx";
import { serverUrl } from "../shell/server.ts";

/** Names the models whose calls are in no sum of costs, or in one at another rate than theirs, with the remedy. */
export function MissingPrices({ models }: { readonly models: readonly CallUsage[] }): JSX.Element {
  const unpriced = models
    .filter((model) => unpricedCallsOf(model) > 0)
    .sort((a, b) => unpricedCallsOf(b) - unpricedCallsOf(a));
  const unrated = models.flatMap((model) => missingPrices(model).map((price) => ({ model, ...price })));
  return (
    <>
      {unpriced.length > 0 && (
        <ShortList name="Models without a price" items={unpriced}>
          {(model) => <MissingPrice model={model} />}
        </ShortList>
      )}
      {unrated.length > 0 && (
        <ShortList name="Missing rates" items={unrated}>
          {(price) => <MissingRate {...price} />}
        </ShortList>
      )}
    </>
  );
}

function MissingRate({
  model,
  name,
  lack,
}: {
  readonly model: CallUsage;
  readonly name: string;
  readonly lack: string;
}): JSX.Element {
  return (
    <div class="titled">
      <p>
        <strong>
          <Text of={model.name} />
        </strong>
        : no rate for {lack}.{" "}
        <span class="muted">
          Without it the cost is not right. Set the rates in {rateUnits(model.neededRates)}.
        </span>
      </p>
      <Command name="the command" words={priceCommand(name, model.neededRates)} />
    </div>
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
            `Set one in ${rateUnits(model.neededRates)}, or give --like MODEL for a deployment of a known model. It applies to past calls that told their tokens.`}
        </span>
      </p>
      {obstacle === undefined && (
        <Command name="the command" words={priceCommand(model.name, model.neededRates)} />
      )}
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
function priceCommand(model: string, neededRates: readonly string[]): string[] {
  const flags = [...rateFlags(neededRates), "--url", serverUrl];
  const rest = model.startsWith("-") ? [...flags, "--", model] : [model, ...flags];
  return ["converge-ledger", "prices", "set", ...rest];
}
