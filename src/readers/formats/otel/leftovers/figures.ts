import { asObject } from "../../../../core/json-values.ts";
import type { Tokens } from "../../../message.ts";

/** Returns each number by which a sender may tell these tokens: senders differ in whether a count includes its parts. */
export function figuresOf(tokens: Tokens): number[] {
  const { input, output, cached = 0, cacheWritten = 0, reasoning = 0, extras } = tokens;
  const inputs = [input, input - cached, input - cacheWritten, input - cached - cacheWritten];
  const outputs = [output, output - reasoning];
  return [
    ...inputs,
    ...outputs,
    ...inputs.flatMap((read) => outputs.map((written) => read + written)),
    cached,
    cacheWritten,
    cached + cacheWritten,
    cacheWritten - (extras?.writtenForAnHour ?? 0),
    reasoning,
    ...numbersIn(extras),
  ];
}

function numbersIn(counts: unknown): number[] {
  return typeof counts === "number" ? [counts] : Object.values(asObject(counts)).flatMap(numbersIn);
}
