import { Pricer, type PriceSource } from "./pricer.ts";

/** The prices of a server. */
export class Prices implements PriceSource {
  #pricer: Pricer | undefined;

  async load(): Promise<Pricer> {
    const { listedTariffs } = await import("./price-list.ts");
    return (this.#pricer ??= new Pricer(listedTariffs));
  }
}
