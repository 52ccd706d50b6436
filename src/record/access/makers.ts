/**
 * The callers that a token descends from. Its record names them all, so their limits hold after they have ended and are forgotten.
 *
 * @module
 */

import { parseQuota, type Quota, quotaText, tightest } from "../../core/quota.ts";
import { refused } from "../../core/reasons.ts";
import type { Tenant } from "./caller.ts";

interface LimitTexts {
  readonly limits?: string | undefined;
  /** The limits that released versions do not know: in `limits` they would make those versions refuse the token. */
  readonly moreLimits?: string | undefined;
}

/** The part of an `issued` record that is about limits. */
export interface LimitFields extends LimitTexts {
  /** The nearest first. */
  readonly makers?: readonly (LimitTexts & { readonly id: string; readonly name: string })[];
}

const makersMax = 32;

/** Returns the fields for a token that `caller` makes. Throws LedgerError. */
export function limitFields(limits: string, caller: Tenant): LimitFields {
  const line = caller.id === "" ? [] : lineOf(caller);
  if (line.length > makersMax) {
    // A token may be replaced by one of the same name any number of times: the first of them stands for those between.
    const replaced = line.findLastIndex(
      ({ name, quota }, i) => name === line[i + 1]?.name && quota === undefined,
    );
    if (replaced < 0)
      throw refused("GRANT_EXCEEDED", `a token can descend from at most ${makersMax} others`, {
        limit: makersMax,
        remedy: "issue it with an earlier token",
      });
    line.splice(replaced, 1);
  }
  return {
    ...textsOf(parseQuota(limits)),
    makers: line.map(({ id, name, quota }) => ({ id, name, ...textsOf(quota) })),
  };
}

/** Throws if the fields are not what {@link limitFields} returns. */
export function readLimitFields({ makers = [], ...own }: LimitFields): Pick<Tenant, "quota" | "maker"> {
  let maker: Tenant | undefined;
  for (const each of makers.toReversed())
    maker = { id: each.id, name: each.name, quota: quotaOf(each), maker };
  return { quota: quotaOf(own), maker };
}

/** Returns the lowest limits that a token and its makers were given. */
export function limitsText(tenant: Tenant): string {
  return quotaText(tightest(...lineOf(tenant).map(({ quota }) => quota)));
}

function lineOf(tenant: Tenant | undefined): Tenant[] {
  return tenant === undefined ? [] : [tenant, ...lineOf(tenant.maker)];
}

function textsOf({ contexts, overhead, ...released }: Quota = {}): LimitTexts {
  const more = { ...(contexts !== undefined && { contexts }), ...(overhead !== undefined && { overhead }) };
  return { limits: quotaText(released) || undefined, moreLimits: quotaText(more) || undefined };
}

function quotaOf({ limits, moreLimits }: LimitTexts): Quota | undefined {
  const texts = [limits, moreLimits].filter((text) => text !== undefined);
  return texts.length === 0 ? undefined : tightest(...texts.map(parseQuota));
}
