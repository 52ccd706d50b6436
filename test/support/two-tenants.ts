import type { Caller } from "../../src/record/access/caller.ts";
import { allScopes } from "../../src/record/access/scopes.ts";

function issued(id: string, maker: Caller["maker"]): Caller {
  return { id, name: id, author: id, scopes: allScopes, maker };
}

const admin = { id: "admin", name: "admin" };
/** The tenant that fills a pool, and the one that comes after it. */
export const greedy = issued("greedy", admin);
export const modest = issued("modest", admin);

/** Returns the caller of the token `cvl_greedy` or `cvl_modest`. */
export function tenantOf(token: string): Caller {
  return token === "cvl_greedy" ? greedy : modest;
}

export function bearer({ id }: Caller): { readonly authorization: string } {
  return { authorization: `Bearer cvl_${id}` };
}
