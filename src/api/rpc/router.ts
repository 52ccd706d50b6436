import { type DescMethod, type DescService, createRegistry } from "@bufbuild/protobuf";
import {
  type ServiceImpl,
  createConnectRouter,
  type ConnectError,
  type Interceptor,
} from "@connectrpc/connect";
import type { UniversalServerRequest, UniversalServerResponse } from "@connectrpc/connect/protocol";
import type { Operation, Metrics } from "../../core/metrics.ts";
import { limits } from "../../core/limits.ts";
import type { Log } from "../../core/log.ts";
import { ContextService } from "../../gen/converge/context/v1/context_pb.ts";
import { AttributeService } from "../../gen/converge/ledger/v1/attributes_pb.ts";
import { ConversationService } from "../../gen/converge/ledger/v1/conversations_pb.ts";
import { FeedbackService } from "../../gen/converge/ledger/v1/feedback_pb.ts";
import { IntegrityService } from "../../gen/converge/ledger/v1/integrity_pb.ts";
import { LedgerService } from "../../gen/converge/ledger/v1/ledger_pb.ts";
import { UsageService } from "../../gen/converge/ledger/v1/usage_pb.ts";
import { PriceService } from "../../gen/converge/ledger/v1/prices_pb.ts";
import { file_google_rpc_error_details } from "../../gen/google/rpc/error_details_pb.ts";
import { Health } from "../../gen/grpc/health/v1/health_pb.ts";
import { ServerReflection as ReflectionV1 } from "../../gen/grpc/reflection/v1/reflection_pb.ts";
import { ServerReflection as ReflectionV1Alpha } from "../../gen/grpc/reflection/v1alpha/reflection_pb.ts";
import type { LedgerApi } from "../../record/ledger/ledger-api.ts";
import { createAttributeService } from "./attribute-service.ts";
import {
  acceptingOnlyIfCompressed,
  type CompressAnswers,
  compressBytesMin,
  compressions,
} from "./compression.ts";
import { createContextService } from "./context-service.ts";
import {
  createConversationService,
  createFeedbackService,
  createUsageService,
  type QueryParts,
} from "./query-services.ts";
import { createPriceService } from "./price-service.ts";
import { type Readiness, createHealthService } from "./health-service.ts";
import { withWebText } from "./grpc-web-text.ts";
import { createIntegrityService } from "./integrity-service.ts";
import { createLedgerService } from "./ledger-service.ts";
import { protocolOf } from "./protocol-of.ts";
import { createReflection } from "./reflection-service.ts";
import { answerBody, answerQuery } from "./incoming/checked-body.ts";
import { withParsedMessages } from "./incoming/parsed-messages.ts";
import { answeringInPieces } from "./large/in-pieces.ts";
import type { ByteBudget } from "./byte-budget.ts";
import type { Shutdown } from "./shutdown.ts";
import { abortError, callCode, toConnectError, unlessAborted } from "./connect-error.ts";
import type { Pass } from "../../record/access/pass.ts";
import type { Right } from "../../record/access/rights.ts";
import { readingMethod } from "../../record/access/reading-methods.ts";
import { guardCalls, rightOf, withPass } from "./guard.ts";

/** A service, and what answers its calls. */
export interface Served {
  readonly service: DescService;
  readonly implementation: Partial<ServiceImpl<DescService>>;
}

/** One method on its general path, with what listeners must know of it beforehand. */
export type MethodHandler = ((
  request: UniversalServerRequest,
  pass: Pass,
) => Promise<UniversalServerResponse>) & {
  readonly right: Right;
  /** True if either side streams: such a call lasts as long as its client likes. */
  readonly isStream: boolean;
  /** How metrics name it; undefined if it is not measured. */
  readonly operation: Operation | undefined;
};

/** Returns an item for the list of what a server answers. */
export function served<T extends DescService>(service: T, implementation: ServiceImpl<T>): Served {
  return { service, implementation: implementation as Served["implementation"] };
}

/** Returns how metrics name the methods of services: where an earlier one has the name too, with the service in front. */
export function operationNames(services: readonly DescService[]): ReadonlyMap<DescMethod, Operation> {
  const names = new Map<DescMethod, Operation>();
  const taken = new Set<string>();
  for (const { name: service, methods } of services) {
    for (const method of methods) {
      const { name } = method;
      names.set(method, taken.has(name) ? `${service.replace(/Service$/, "")}/${name}` : name);
      taken.add(name);
    }
  }
  return names;
}

export interface RouterParts extends QueryParts {
  readonly ledger: LedgerApi;
  /** What is answered beside the services of the ledger itself. */
  readonly services: readonly Served[];
  readonly metrics: Metrics;
  readonly readiness: Readiness;
  readonly shutdown: Shutdown;
  readonly budget: ByteBudget;
  readonly compressAnswers: CompressAnswers;
  readonly log: Pick<Log, "warn">;
}

/** Their answers may be as long as a context. */
const longAnswers: ReadonlySet<DescMethod> = new Set([
  ContextService.method.get,
  ContextService.method.snapshot,
]);

/**
 * Returns the general path: every call of every service, on every protocol and in every form, by request
 * path. The fast paths are shortcuts for some of it and answer the same.
 */
export function createRpcHandlers(parts: RouterParts): ReadonlyMap<string, MethodHandler> {
  const { ledger, readiness } = parts;
  const { draining, over } = parts.shutdown;
  const measured = [
    served(ContextService, createContextService()),
    served(LedgerService, createLedgerService(parts, draining)),
    served(IntegrityService, createIntegrityService(ledger.integrity)),
    served(UsageService, createUsageService(parts)),
    served(ConversationService, createConversationService(parts)),
    served(FeedbackService, createFeedbackService(parts)),
    served(PriceService, createPriceService(parts.prices)),
    served(AttributeService, createAttributeService(parts.attributes)),
    ...parts.services,
  ];
  const measuredServices = measured.map(({ service }) => service);
  const services = [...measuredServices, Health, ReflectionV1, ReflectionV1Alpha];
  const serverReflectionInfo = createReflection(services);
  const names = services.map(({ typeName }) => typeName);
  const operations = operationNames(measuredServices);
  const router = createConnectRouter({
    acceptCompression: [...compressions],
    compressMinBytes: compressBytesMin,
    // Messages are bounded by method, and parsed, before they come here.
    readMaxBytes: limits.loadRequestBytesMax,
    // A stream's answer may be a google.rpc.Status, whose details are messages of any type.
    jsonOptions: { registry: createRegistry(file_google_rpc_error_details) },
    interceptors: [withParsedMessages(parts.log), observeCalls(parts.metrics, operations), guardCalls],
    shutdownSignal: over,
  });
  for (const { service, implementation } of measured) router.service(service, implementation);
  router.service(Health, createHealthService(readiness, draining, names));
  router.service(ReflectionV1, { serverReflectionInfo });
  router.service(ReflectionV1Alpha, { serverReflectionInfo });
  return new Map(
    router.handlers.map((handler) => {
      const { requestPath, method } = handler;
      const serve = (sent: UniversalServerRequest, pass: Pass): Promise<UniversalServerResponse> => {
        const { caller } = pass;
        const incoming = { budget: parts.budget.of(caller), over };
        const answer = longAnswers.has(method)
          ? answeringInPieces(handler, parts.answers.of(caller))
          : handler;
        const guarded = withPass(answer, method, pass);
        return withWebText((request) =>
          request.method === "GET"
            ? answerQuery(request, method, guarded)
            : answerBody(request, method, incoming, guarded),
        )(parts.compressAnswers === "accepted" ? sent : acceptingOnlyIfCompressed(sent));
      };
      const isStream = method.methodKind !== "unary";
      // Health has a method Watch too.
      const reading = method.parent === Health ? undefined : readingMethod(method.name);
      const right = { ...rightOf(method), reading };
      return [requestPath, Object.assign(serve, { isStream, right, operation: operations.get(method) })];
    }),
  );
}

/**
 * Returns the interceptor around every call that the router handles: turns errors into what clients
 * are told, ends unary calls when their deadline or their client ends them, and measures those that have a name.
 */
export function observeCalls(metrics: Metrics, names: ReadonlyMap<DescMethod, Operation>): Interceptor {
  return (next) => async (request) => {
    const startMs = performance.now();
    const protocol = protocolOf(request.header);
    const done = (error?: ConnectError): void => {
      const operation = names.get(request.method);
      if (operation === undefined) return;
      metrics.operation(operation, protocol, callCode(error), (performance.now() - startMs) / 1000);
    };
    try {
      const response = await unlessAborted(request.signal, next(request));
      if (!response.stream) {
        done();
        return response;
      }
      const isWatch = ["Watch", "WatchContexts", "FollowContexts"].includes(request.method.name);
      const change = (by: 1 | -1): void => (isWatch ? metrics.watcher(protocol, by) : undefined);
      const on = { begun: () => change(1), ended: () => change(-1), done };
      return { ...response, message: observed(response.message, request.signal, on) };
    } catch (error) {
      const told = toConnectError(error);
      done(told);
      throw told;
    }
  };
}

/**
 * Passes messages on until the signal fires. What it counts begins with the first request for one: a stream
 * nobody reads never ends. One whose reader stops early was cancelled.
 */
async function* observed<T>(
  messages: AsyncIterable<T>,
  signal: AbortSignal,
  on: { begun(): void; ended(): void; done(error?: ConnectError): void },
): AsyncGenerator<T> {
  const iterator = messages[Symbol.asyncIterator]();
  let told: ConnectError | undefined = abortError(signal);
  on.begun();
  try {
    for (;;) {
      const next = await unlessAborted(signal, iterator.next());
      if (next.done === true) break;
      yield next.value;
    }
    told = undefined;
  } catch (error) {
    told = toConnectError(error);
    throw told;
  } finally {
    on.ended();
    on.done(told);
    // Not awaited: it waits for the message that was asked for last.
    if (told !== undefined) iterator.return?.().catch(() => {});
  }
}
