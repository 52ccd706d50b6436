import type { JSX } from "preact";
import type { ModelNameUsage, UsageReport } from "../../src/client/usage.ts";
import { exactModels } from "../../src/core/model-parts.ts";
import { callsToPrice } from "../../src/core/money.ts";
import { missingPrices, rateFlags, rateUnits } from "../../src/core/price-hints.ts";
import { Command } from "../shell/copy.tsx";
import { count, counted } from "../shell/format.ts";
import { ShortList } from "../shell/lists.tsx";
import { Text } from "../shell/parts.tsx";
import { serverUrl } from "../shell/server.ts";

/** Names the models whose calls are in no sum of costs, or in one at another rate than theirs, with the remedy. */
export function MissingPrices({ report }: { readonly report: UsageReport }): JSX.Element {
  const models = exactModels(report.models);
  const stopped = report.totals.stopAllowance?.unpricedModels ?? [];
  const unpriced = models
    .map((model) => ({
      model,
      calls:
        callsToPrice(model.spend) + (stopped.includes(model.name) ? (model.spend?.stoppedCalls ?? 0) : 0),
    }))
    .filter(({ calls }) => calls > 0)
    .sort((a, b) => b.calls - a.calls);
  const tokenless = models.filter(({ spend }) => spend?.tokenlessCalls);
  const unrated = models.flatMap((model) => missingPrices(model).map((price) => ({ model, ...price })));
  return (
    <>
      {unpriced.length > 0 && (
        <ShortList name="Models without a price" items={unpriced}>
          {(lack) => <MissingPrice {...lack} />}
        </ShortList>
      )}
      {tokenless.length > 0 && (
        <ShortList name="Calls without tokens" items={tokenless}>
          {(model) => <MissingTokens of={model} />}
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
  readonly model: ModelNameUsage;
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

function MissingPrice({
  model,
  calls,
}: {
  readonly model: ModelNameUsage;
  readonly calls: number;
}): JSX.Element {
  return (
    <div class="titled">
      <p>
        <strong>
          <Text of={model.name || "(no name)"} />
        </strong>
        : no price for {count(calls)} of {counted(model.calls, "call")}.{" "}
        <span class="muted">
          {model.name === ""
            ? "The application does not name the model."
            : `Set one in ${rateUnits(model.neededRates)}, or give --like MODEL for a deployment of a known model. It applies to past calls that told their tokens.`}
        </span>
      </p>
      {model.name !== "" && (
        <Command name="the command" words={priceCommand(model.name, model.neededRates)} />
      )}
    </div>
  );
}

function MissingTokens({
  of: { name, calls, failures, spend },
}: {
  readonly of: ModelNameUsage;
}): JSX.Element {
  const lacking = spend?.tokenlessCalls ?? 0;
  return (
    <p>
      <strong>
        <Text of={name || "(no name)"} />
      </strong>
      : no tokens for {count(lacking)} of {counted(calls, "call")}.{" "}
      <span class="muted">
        {failures > 0 && "A failed call usually has none. "}
        {lacking > failures &&
          `The application has not sent ${failures > 0 ? "those of the others" : "them"}. Senders, under More, tells how to send them.`}
      </span>
    </p>
  );
}

/** A stored name must not pass for a flag. */
function priceCommand(model: string, neededRates: readonly string[]): string[] {
  const flags = [...rateFlags(neededRates), "--url", serverUrl];
  const rest = model.startsWith("-") ? [...flags, "--", model] : [model, ...flags];
  return ["converge-ledger", "prices", "set", ...rest];
}
