import type { ServiceImpl } from "@connectrpc/connect";
import type { PriceService } from "../../gen/converge/ledger/v1/prices_pb.ts";
import type { Prices } from "../../readers/prices/prices.ts";
import { passOf } from "./guard.ts";

/** converge.ledger.v1.PriceService; errors are LedgerErrors. */
export function createPriceService(prices: Prices): ServiceImpl<typeof PriceService> {
  return {
    async listPrices({ model }, context) {
      return await prices.list(passOf(context), model);
    },

    async setPrice({ price }, context) {
      return { price: await prices.set(passOf(context), price ?? {}) };
    },

    async removePrices(removal, context) {
      return { removed: await prices.remove(passOf(context), removal) };
    },

    async loadPriceList({ data }, context) {
      return await prices.loadList(passOf(context), data);
    },

    async unloadPriceList(_, context) {
      return { removed: await prices.unloadList(passOf(context)) };
    },
  };
}
