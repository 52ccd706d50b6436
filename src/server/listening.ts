import { isIP } from "node:net";
import { formatHostPort, type HostPort } from "../system/config.ts";
import { asError, errorCode, quote, systemErrorText } from "../core/errors.ts";
import { isLoopbackHost } from "../core/hosts.ts";
import { requestBudget } from "../api/rpc/byte-budget.ts";
import { cutRecorder } from "../api/rpc/connection-cuts.ts";
import { startGrpcListener } from "../api/rpc/grpc/listener.ts";
import { ConnectionBound } from "../api/rpc/http/connection-bound.ts";
import { startHttpListener } from "../api/rpc/http/listener.ts";
import { lazyReceiver } from "../api/rpc/http/rest/otlp.ts";
import type { Listener, Tls } from "../api/rpc/listeners.ts";
import type { PrometheusMetrics } from "../api/rpc/metrics.ts";
import { createRpcHandlers, type RouterParts } from "../api/rpc/router.ts";
import {
  startWaitingGrpc,
  startWaitingHttp,
  type WaitingListener,
  type WaitingListenerOptions,
} from "../api/rpc/waiting-listeners.ts";
import { findMemoryLimit } from "../system/memory-limit.ts";
import { openFiles } from "../system/process-reading.ts";
import { followTls } from "./certificate.ts";
import type { Features } from "./features.ts";
import type { Foundation } from "./foundation.ts";

/** A listener that comes back on the port it had. */
export interface Listening {
  port: number;
  running: ClosableListener | undefined;
  /** Rejects with ListenError if it cannot have the port. */
  start(): Promise<ClosableListener>;
  /** Answers probes on the port until `start` or `endWaiting`. Rejects with ListenError if it cannot have the port. */
  answerWhileWaiting(check: WaitingListenerOptions["check"]): Promise<void>;
  endWaiting(): void;
}

/** Calls that a waiting server has begun to refuse get this long to end. */
const waitingCallsMs = 1500;

export interface Listeners {
  readonly grpc: Listening;
  readonly http: Listening;
}

/** Returns the two listeners, which do not listen yet. Throws ConfigError if a file of TLS cannot be used. */
export function listenerParts(
  server: Foundation,
  { features, gates, receiving: unguarded, ...engines }: Features,
  parts: Pick<RouterParts, "readiness" | "shutdown" | "answers"> & { readonly metrics: PrometheusMetrics },
): Listeners & { readonly httpBound: ConnectionBound } {
  const { config, log, notices, ledger } = server;
  const { metrics, readiness, shutdown, answers } = parts;
  const budget = requestBudget();
  const { compressAnswers } = config;
  const services = features.flatMap((feature) => feature.services ?? []);
  const handlers = createRpcHandlers({
    ...parts,
    ...engines,
    log,
    ledger,
    unguarded,
    services,
    budget,
    compressAnswers,
  });
  const tls = followTls(server, (renewed) => {
    for (const { running } of [grpc, http]) running?.renew(renewed);
  });
  const receiveOtlp = lazyReceiver(config.otlpRequestMib, log, unguarded, config.keepSecrets);
  const common = { metrics, handlers, shutdown, budget, answers, compressAnswers, notices, log, receiveOtlp };
  /** A restarted listener shows the certificate that was read last. */
  const listening = (
    name: "grpc" | "http",
    open: (options: Parameters<typeof startGrpcListener>[0]) => Promise<Listener>,
    openWaiting: (options: WaitingListenerOptions) => WaitingListener | Promise<WaitingListener>,
  ): Listening => {
    const [flag, address] = [`--${name}`, config[name]];
    const place = { host: address.host, isHostAllowed: hostCheck(address.host, config.allowHost) };
    const listen = async <T>(begin: () => T | Promise<T>): Promise<T> => {
      try {
        return await begin();
      } catch (cause) {
        const why = reasonOf(flag, address, cause);
        throw new ListenError(`cannot listen on ${flag} ${formatHostPort(address)}: ${why}`, { cause });
      }
    };
    const start = (port: number): Promise<Listener> =>
      listen(() => open({ ...common, ...place, port, tls: tls(), gate: gates[name] }));
    let waiting: WaitingListener | undefined;
    return {
      port: address.port,
      running: undefined,
      async answerWhileWaiting(check) {
        const options = { ...place, port: this.port, tls: tls(), corsOrigins: config.corsOrigin, check };
        waiting = await listen(() => openWaiting(options));
        this.port = waiting.port;
      },
      endWaiting() {
        waiting?.stop(waitingCallsMs).catch(reportError);
        waiting = undefined;
      },
      async start() {
        this.endWaiting();
        this.running = await ClosableListener.start(start, this.port);
        this.port = this.running.port;
        return this.running;
      },
    };
  };
  const grpc = listening("grpc", startGrpcListener, startWaitingGrpc);
  const httpBound = new ConnectionBound({
    memoryBytes: findMemoryLimit(config.memoryMib).bytes,
    openFiles,
    isSecure: config.tlsCert !== undefined,
    isRelayed: config.tlsClientCa !== undefined,
    recordCut: cutRecorder("http", common),
  });
  const http = listening(
    "http",
    (options) =>
      startHttp({
        ...options,
        unguarded,
        bound: httpBound,
        grpcPort: () => grpc.running?.port ?? config.grpc.port,
        readiness,
        heartbeatMs: config.watchHeartbeatMs,
        corsOrigins: config.corsOrigin,
        renderMetrics: () => metrics.render(),
        ...engines,
        witnessDoors: server.witnessing?.doors,
        version: server.build.version,
        ownCommand: server.ownCommand,
      }),
    startWaitingHttp,
  );
  return { grpc, http, httpBound };
}

async function startHttp(options: Parameters<typeof startHttpListener>[0]): Promise<Listener> {
  const { host, port, tls, bound, log } = options;
  if (tls?.ca === undefined) return startHttpListener(options);
  const { startTlsFront } = await import("../api/rpc/http/tls-front.ts");
  return await startTlsFront({ host, port, tls, bound, log }, (behind) =>
    startHttpListener({ ...options, ...behind }),
  );
}

/**
 * Returns whether a listener answers under a Host (or :authority) value. A web page can make its own name point to any
 * address that its reader can reach (DNS rebinding), and must not reach the ledger that way. So a listener on loopback
 * answers only under loopback names and those in `allowed`, in lower case. One on another address answers under any name
 * if `allowed` is empty; otherwise under those and under every address, which no page can make its own.
 */
export function hostCheck(
  listensOn: string,
  allowed: readonly string[],
): (host: string | undefined) => boolean {
  const isLocal = isLoopbackHost(listensOn);
  if (!isLocal && allowed.length === 0) return () => true;
  const names = new Set(allowed);
  let lastAllowed: string | undefined;
  return (host) => {
    // Health checks of older proxies name no host; browsers always do.
    if (host === undefined) return !isLocal;
    if (host === lastAllowed) return true;
    const name = host.toLowerCase().replace(/:\d*$/, "");
    const isAllowed = isLoopbackHost(name) || names.has(name) || (!isLocal && isAddress(name));
    if (isAllowed) lastAllowed = host;
    return isAllowed;
  };
}

/** As Host writes it: an IPv6 address in brackets. */
function isAddress(name: string): boolean {
  return name.startsWith("[") ? isIP(name.slice(1, -1)) === 6 : isIP(name) === 4;
}

/** An address that the server cannot listen on; the message names the flag, the reason and the remedy. */
export class ListenError extends Error {
  override readonly name = "ListenError";
}

/** Returns why a listener could not be opened, for people. */
function reasonOf(flag: string, { host, port }: HostPort, error: unknown): string {
  const code = errorCode(error);
  const choice = flag === "--http" ? "--port PORT or --http HOST:PORT" : `${flag} HOST:PORT`;
  if (code === "EADDRINUSE")
    return `the port is in use: another converge-ledger or another program listens there; stop that, or choose another port with ${choice}; a second server needs --port PORT and --data DIR`;
  if (code === "EACCES")
    return `this user may not listen on port ${port}; choose one from 1024 on with ${choice}, or give the server the capability CAP_NET_BIND_SERVICE`;
  const failure = asError(error);
  // What the system does not know by name has no code.
  if (code === "EADDRNOTAVAIL" || code === "EINVAL" || failure.message.startsWith("Failed to listen at"))
    return `${quote(host)} is no address of this machine; choose one that "ip address" or "ifconfig" shows with ${flag} HOST:PORT, or 127.0.0.1`;
  return systemErrorText(failure);
}

/** Calls of a listener that was closed for a while may go on for a day. */
const callsMsMax = 86_400_000;

/** A listener that can be closed for a while: calls that it has go on, idle connections end, and others are refused at once. */
export class ClosableListener implements Listener {
  readonly port: number;
  readonly crashed: Promise<Error>;
  readonly #crashed = Promise.withResolvers<Error>();
  readonly #start: (port: number) => Promise<Listener>;
  #open: Listener | undefined;
  #opening: Promise<void> | undefined;
  #isStopped = false;

  /** Rejects as `start` does. */
  static async start(start: (port: number) => Promise<Listener>, port: number): Promise<ClosableListener> {
    return new ClosableListener(await start(port), start);
  }

  private constructor(first: Listener, start: (port: number) => Promise<Listener>) {
    this.port = first.port;
    this.crashed = this.#crashed.promise;
    this.#start = start;
    this.#use(first);
  }

  /** Shows another certificate to new connections. One that is closed is opened with the newest. */
  renew(tls: Tls): void {
    this.#open?.renew?.(tls);
  }

  close(): void {
    // Its end is that of the last call, which nobody waits for.
    this.#open?.stop(callsMsMax).catch(reportError);
    this.#open = undefined;
  }

  /** Listens again where it did. If that fails, it has crashed. */
  reopen(): void {
    if (this.#open !== undefined || this.#isStopped) return;
    this.#opening ??= this.#reopen().finally(() => (this.#opening = undefined));
  }

  async stop(graceMs: number): Promise<void> {
    this.#isStopped = true;
    await this.#opening;
    await this.#open?.stop(graceMs);
  }

  /** Never rejects. */
  async #reopen(): Promise<void> {
    try {
      this.#use(await this.#start(this.port));
    } catch (error) {
      this.#crashed.resolve(error as Error);
    }
  }

  #use(listener: Listener): void {
    this.#open = listener;
    listener.crashed.then(this.#crashed.resolve, this.#crashed.reject);
  }
}
