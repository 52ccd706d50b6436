/**
 * What a route of plain HTTP declares, and what it is given for a request.
 *
 * @module
 */

import type { Consumers } from "../../../../record/consumers/consumers.ts";
import type { ConversationErasures } from "../../../../answers/erasure/conversation-erasures.ts";
import type { ConversationCall } from "../../../../answers/conversation-call.ts";
import type { Log } from "../../../../core/log.ts";
import type { Metrics, Operation } from "../../../../core/metrics.ts";
import type { Holder } from "../../../../core/shared-pool.ts";
import type { LedgerApi } from "../../../../record/ledger/ledger-api.ts";
import type { ByteBudget } from "../../byte-budget.ts";
import type { QueryParts } from "../../query-services.ts";
import type { Shutdown } from "../../shutdown.ts";
import type { BodyReader } from "../received-body.ts";
import type { QueryParameter, QueryValues } from "./parameters.ts";
import type { SchemaName } from "./openapi-schemas.ts";
import type { Pass } from "../../../../record/access/pass.ts";

export interface RestParts extends QueryParts {
  readonly metrics: Metrics;
  readonly consumers: Consumers;
  readonly conversationErasures: Pick<ConversationErasures, "erase" | "exportUser">;
  readonly shutdown: Shutdown;
  /** Of requests that are being received. */
  readonly budget: ByteBudget;
  /** Origins whose pages may write; `*` for all. */
  readonly corsOrigins: readonly string[];
  readonly receiveOtlp: Receiver;
  readonly log: Log;
  /** Of the program. */
  readonly version?: string;
  /** The words that start this program. */
  readonly ownCommand?: readonly string[] | undefined;
}

/** One request, with what its path and query say. */
export interface Asked
  extends
    QueryParts,
    Pick<
      RestParts,
      "budget" | "corsOrigins" | "consumers" | "conversationErasures" | "shutdown" | "ownCommand"
    > {
  readonly ledger: LedgerApi;
  readonly pass: Pass;
  readonly holder: Holder;
  readonly bodies: BodyReader;
  readonly request: Request;
  /** As it came, without the query. */
  readonly path: string;
  readonly contextId: string;
  readonly sequence: number;
  readonly consumerName: string;
  readonly query: QueryValues;
  /** Returns the request as a call that has a place among the scans. */
  readonly scanCall: (signal?: AbortSignal) => ConversationCall;
}

/** What is sent, by its type: its schema in `openapi-schemas.ts`; undefined for bytes. */
export type Content = Readonly<Record<string, SchemaName | undefined>>;

export interface Route {
  readonly method: "GET" | "POST" | "PUT" | "DELETE";
  /** As OpenAPI writes it. */
  readonly template: string;
  /** Of the route in programs that are made from the description. */
  readonly name: string;
  readonly summary: string;
  readonly description?: string;
  readonly parameters: readonly QueryParameter[];
  readonly body?: Content;
  /** By status, without refusals. */
  readonly answers: Readonly<
    Record<
      string,
      {
        readonly description: string;
        readonly content?: Content | undefined;
        /** The descriptions of the headers that hold a number, by name. */
        readonly counts?: Readonly<Record<string, string>>;
      }
    >
  >;
  /** As metrics count it. */
  readonly operation: Operation;
  /** Set if the call may be silent for minutes: the idle timeout of its connection is lifted. */
  readonly runsLong?: true;
  /** Set if it gives out no contents, although its operation does. */
  readonly hasNoContents?: true;
  readonly answer: (asked: Asked) => Promise<Response>;
}

/** Throws what is to be answered with a Status. */
export type Receiver = (request: Request, path: string, pass: Pass) => Promise<Response>;
