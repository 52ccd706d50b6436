import type { OwnPrice } from "./own-price.ts";
import type { Tariff } from "./tariff.ts";

/** Returns the rates of tokens for a small call. The rarer kinds are included if their rates differ from those of text. */
export function shownRatesOf({ bands }: Tariff): Omit<OwnPrice, "model" | "from"> | undefined {
  const rates = bands.at(-1);
  if (rates === undefined) return undefined;
  const { input, output, cached, cacheWritten, writtenForAnHour, audio, image, video } = rates;
  return {
    input,
    output,
    cached,
    cacheWrite: cacheWritten,
    ...(writtenForAnHour !== cacheWritten && { cacheWrite1h: writtenForAnHour }),
    ...(audio.input !== input && { audioInput: audio.input }),
    ...(audio.output !== output && { audioOutput: audio.output }),
    ...(image.input !== input && { imageInput: image.input }),
    ...(image.output !== output && { imageOutput: image.output }),
    ...(video.output !== output && { videoOutput: video.output }),
  };
}
