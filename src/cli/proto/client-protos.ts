/**
 * The protobuf files that a client is generated from, as they are in `proto/`.
 *
 * Not among them: what nodes say to each other, and grpc.health and grpc.reflection, whose packages every gRPC
 * implementation has ready. In Python a second folder `grpc` would also stand in the way of grpcio.
 *
 * @module
 */

import context from "../../../proto/converge/context/v1/context.proto" with { type: "text" };
import backup from "../../../proto/converge/ledger/v1/backup.proto" with { type: "text" };
import access from "../../../proto/converge/ledger/v1/access.proto" with { type: "text" };
import cluster from "../../../proto/converge/ledger/v1/cluster.proto" with { type: "text" };
import consumer from "../../../proto/converge/ledger/v1/consumer.proto" with { type: "text" };
import conversations from "../../../proto/converge/ledger/v1/conversations.proto" with { type: "text" };
import discovery from "../../../proto/converge/ledger/v1/discovery.proto" with { type: "text" };
import erasure from "../../../proto/converge/ledger/v1/erasure.proto" with { type: "text" };
import feedback from "../../../proto/converge/ledger/v1/feedback.proto" with { type: "text" };
import inputs from "../../../proto/converge/ledger/v1/inputs.proto" with { type: "text" };
import integrity from "../../../proto/converge/ledger/v1/integrity.proto" with { type: "text" };
import latest from "../../../proto/converge/ledger/v1/latest.proto" with { type: "text" };
import ledger from "../../../proto/converge/ledger/v1/ledger.proto" with { type: "text" };
import membership from "../../../proto/converge/ledger/v1/membership.proto" with { type: "text" };
import causes from "../../../proto/converge/ledger/v1/causes.proto" with { type: "text" };
import search from "../../../proto/converge/ledger/v1/search.proto" with { type: "text" };
import attributes from "../../../proto/converge/ledger/v1/attributes.proto" with { type: "text" };
import prices from "../../../proto/converge/ledger/v1/prices.proto" with { type: "text" };
import usage from "../../../proto/converge/ledger/v1/usage.proto" with { type: "text" };
import errorDetails from "../../../proto/google/rpc/error_details.proto" with { type: "text" };
import status from "../../../proto/google/rpc/status.proto" with { type: "text" };

/** Text by path, as `import` lines name it. */
export const clientProtos: Readonly<Record<string, string>> = {
  "converge/context/v1/context.proto": context,
  "converge/ledger/v1/attributes.proto": attributes,
  "converge/ledger/v1/backup.proto": backup,
  "converge/ledger/v1/access.proto": access,
  "converge/ledger/v1/cluster.proto": cluster,
  "converge/ledger/v1/consumer.proto": consumer,
  "converge/ledger/v1/conversations.proto": conversations,
  "converge/ledger/v1/discovery.proto": discovery,
  "converge/ledger/v1/erasure.proto": erasure,
  "converge/ledger/v1/feedback.proto": feedback,
  "converge/ledger/v1/inputs.proto": inputs,
  "converge/ledger/v1/integrity.proto": integrity,
  "converge/ledger/v1/latest.proto": latest,
  "converge/ledger/v1/ledger.proto": ledger,
  "converge/ledger/v1/membership.proto": membership,
  "converge/ledger/v1/causes.proto": causes,
  "converge/ledger/v1/search.proto": search,
  "converge/ledger/v1/prices.proto": prices,
  "converge/ledger/v1/usage.proto": usage,
  "google/rpc/error_details.proto": errorDetails,
  "google/rpc/status.proto": status,
};
