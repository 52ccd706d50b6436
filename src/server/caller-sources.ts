import type { CallerSources } from "../record/access/caller.ts";
import { socketOf } from "../api/rpc/secure-connections.ts";
import type { Foundation } from "./foundation.ts";
import { followRuleFile } from "./rule-file.ts";

type SourceParts = Pick<Foundation, "config" | "clock" | "log" | "notices" | "renewals" | "draining">;

/** Returns the ways besides tokens of the ledger in which callers are known. Rejects with ConfigError. */
export async function callerSources(parts: SourceParts): Promise<CallerSources> {
  return { certificate: await byCertificate(parts), bearer: await byIssuer(parts) };
}

async function byCertificate(parts: SourceParts): Promise<CallerSources["certificate"]> {
  const path = parts.config.tlsClientScopes;
  if (path === undefined) return undefined;
  const { ClientCertificates, parseSubjectRule } = await import("../record/identity/client-certificates.ts");
  const certificates = new ClientCertificates();
  followRuleFile(
    parts,
    { field: "tlsClientScopes", flag: "--tls-client-scopes", path },
    parseSubjectRule,
    (rules) => (certificates.rules = rules),
  );
  return (connection) => {
    const socket = socketOf(connection);
    return socket && certificates.identify(socket);
  };
}

async function byIssuer(parts: SourceParts): Promise<CallerSources["bearer"]> {
  const { config, clock, notices, log, draining } = parts;
  const { oidcIssuer: issuer, oidcAudience: audience, oidcClaim: claim, oidcScopes: path } = config;
  if (issuer === undefined || audience === undefined) return undefined;
  const { Oidc } = await import("../record/identity/oidc.ts");
  const oidc = new Oidc({ issuer, audience, claim, clock, notices, log });
  if (path !== undefined) {
    const { parseClaimRule } = await import("../record/identity/claim-rules.ts");
    const file = { field: "oidcScopes", flag: "--oidc-scopes", path };
    followRuleFile(parts, file, parseClaimRule, (rules) => (oidc.rules = rules));
  }
  // The server starts without its issuer too.
  oidc.keys.refresh().catch(reportError);
  draining.addEventListener("abort", () => oidc.keys.stop());
  return (token) => oidc.identify(token);
}
