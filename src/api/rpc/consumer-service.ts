import type { MessageInitShape } from "@bufbuild/protobuf";
import type { ConsumerInfo, Consumers } from "../../record/consumers/consumers.ts";
import { type ConsumerSchema, ConsumerService } from "../../gen/converge/ledger/v1/consumer_pb.ts";
import { passOf } from "./guard.ts";
import { type Served, served } from "./router.ts";

/** converge.ledger.v1.ConsumerService; errors are LedgerErrors. */
export function consumerService(consumers: Consumers): Served {
  return served(ConsumerService, {
    async getConsumer({ name }, context) {
      return { consumer: consumerMessage(await consumers.get(passOf(context), name, context.signal)) };
    },

    async saveConsumer(request, context) {
      return await consumers.save(passOf(context), request, context.signal);
    },

    async listConsumers(range, context) {
      const page = await consumers.list(passOf(context), range, context.signal);
      return { consumers: page.consumers.map(consumerMessage), more: page.more };
    },

    async deleteConsumer({ name }, context) {
      return { deleted: await consumers.delete(passOf(context), name) };
    },
  });
}

function consumerMessage({ lag, ...position }: ConsumerInfo): MessageInitShape<typeof ConsumerSchema> {
  if (lag === undefined) return position;
  return {
    ...position,
    lag: {
      entries: BigInt(lag.entries),
      lowerBound: lag.isLowerBound,
      seconds: lag.seconds,
      first: lag.first ?? "",
    },
  };
}
