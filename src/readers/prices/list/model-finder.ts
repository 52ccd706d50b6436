/**
 * Finds a model in a price list by the list's own rules, and by the spellings that frameworks and gateways add.
 *
 * @module
 */

import { providerOf } from "../../formats/providers.ts";
import type { ListedModel, ListedProvider, Match } from "./list-data.ts";

/** The list tells most makers by the model's name, but not these. */
const makers: readonly (readonly [model: RegExp, provider: string])[] = [
  [/^(?:text-embedding-(?:3|ada)|chatgpt-|codex-|computer-use|ft:)/, "openai"],
  [/^embed-/, "cohere"],
  [/^sonar/, "perplexity"],
  [/^(?:arn:aws|(?:[a-z-]+\.)?(?:anthropic|amazon|meta|mistral|cohere|deepseek|openai|qwen)\.)/, "aws"],
  [/^claude.*@|(?:^|\/)publishers\/[\w-]+\/models\//, "google"],
  [/^accounts\/fireworks\//, "fireworks"],
  [/^@cf\//, "cloudflare"],
];
/** Ollama's tags, files of weights, and open models whose names begin like those that their makers serve. */
const selfHosted = /:|gguf|distill|^gpt-oss/;
const prefixed = /^([\w.-]+)[:/](.+)$/;
/** LiteLLM and OpenRouter write the date of a snapshot without hyphens. */
const compactDate = /-(20\d\d)(0[1-9]|1[0-2])(0[1-9]|[12]\d|3[01])(?=[-:]|$)/g;
/** Each prefix takes a search of the list. An ARN of Bedrock has eight parts. */
const namePartsMax = 10;

/** Methods take names in lower case. */
export class ModelFinder {
  readonly #providers: readonly ListedProvider[];

  constructor(providers: readonly ListedProvider[]) {
    this.#providers = providers;
  }

  find(model: string, provider: string | undefined): ListedModel | undefined {
    if (model.split(/[:/]/).length > namePartsMax) return undefined;
    return provider === undefined ? this.#findByName(model) : this.#findAt(provider, model);
  }

  /** Returns the provider that a model's name implies. */
  makerOf(model: string): string | undefined {
    return unlistedMakerOf(model) ?? this.#listedMakerOf(model)?.id;
  }

  #findByName(model: string): ListedModel | undefined {
    const maker = unlistedMakerOf(model);
    if (maker !== undefined) return this.#findAt(maker, model);
    const [, prefix, rest] = prefixed.exec(model) ?? [];
    if (rest === undefined) {
      const listedMaker = selfHosted.test(model) ? undefined : this.#listedMakerOf(model);
      return listedMaker && this.#servedBy(listedMaker, model);
    }
    const provider = providerOf({ name: prefix, model: rest });
    return provider === undefined ? this.#findByName(rest) : this.#findAt(provider, rest);
  }

  /** Gateways put the provider before the model's name. */
  #findAt(providerId: string, model: string): ListedModel | undefined {
    const provider =
      this.#withId(providerId) ??
      this.#providers.find(({ provider_match }) => matches(provider_match, providerId));
    if (provider === undefined) return undefined;
    const rest = prefixed.exec(model)?.[2];
    return (
      this.#servedBy(provider, model) ?? (rest === undefined ? undefined : this.#findAt(providerId, rest))
    );
  }

  #servedBy(provider: ListedProvider, model: string): ListedModel | undefined {
    for (const name of new Set([model, model.replace(compactDate, "-$1-$2-$3")])) {
      const own = modelOf(provider, name);
      if (own !== undefined) return own;
      for (const makerId of provider.fallback_model_providers ?? []) {
        const ofMaker = modelOf(this.#withId(makerId), name);
        // The maker's rates for tiers do not apply at another provider.
        if (ofMaker !== undefined) return { ...ofMaker, price_variants: undefined };
      }
    }
    return undefined;
  }

  #withId(providerId: string): ListedProvider | undefined {
    return this.#providers.find(({ id }) => id === providerId);
  }

  #listedMakerOf(model: string): ListedProvider | undefined {
    return this.#providers.find(({ model_match }) => matches(model_match, model));
  }
}

function unlistedMakerOf(model: string): string | undefined {
  return makers.find(([pattern]) => pattern.test(model))?.[1];
}

function modelOf(provider: ListedProvider | undefined, name: string): ListedModel | undefined {
  return provider?.models.find(({ match }) => matches(match, name));
}

function matches(match: Match | undefined, name: string): boolean {
  if (match === undefined) return false;
  if ("equals" in match) return name === match.equals;
  if ("or" in match) return match.or.some((clause) => matches(clause, name));
  if ("starts_with" in match) return name.startsWith(match.starts_with);
  if ("contains" in match) return name.includes(match.contains);
  if ("ends_with" in match) return name.endsWith(match.ends_with);
  return "and" in match
    ? match.and.every((clause) => matches(clause, name))
    : new RegExp(match.regex).test(name);
}
