import type { CallerSources } from "../access/caller.ts";
import { Gate, type GateParts, type Policy } from "../access/gate.ts";
import type { HostPort, ServerConfig } from "../config.ts";
import { isLoopbackHost } from "../core/hosts.ts";

interface AccessParts extends Pick<GateParts, "ledger" | "writesOf"> {
  readonly config: ServerConfig;
  readonly sources?: CallerSources;
}

export interface Access {
  readonly gates: { readonly grpc: Gate; readonly http: Gate };
}

/** Puts together who may do what. */
export function createAccess(parts: AccessParts): Access {
  const { config } = parts;
  const gate = (address: HostPort): Gate => new Gate({ ...parts, policy: policyOf(config, address) });
  return { gates: { grpc: gate(config.grpc), http: gate(config.http) } };
}

/** The address of the listener counts, never that of the peer, which may be a proxy on this machine. */
export function policyOf({ auth, allowHost, grpc, http }: ServerConfig, { host }: HostPort): Policy {
  if (auth === "off") return "off";
  if (auth === "always" || allowHost.length > 0 || !isLoopbackHost(host)) return "everybody";
  return isLoopbackHost(grpc.host) && isLoopbackHost(http.host) ? "nobody" : "proxied";
}
