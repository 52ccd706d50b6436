import type { CatalogState } from "../../record/store/catalog-store.ts";
import { inherited, type OrderPlace } from "../derived/position-mark.ts";
import { decodeManifest, encodeManifest } from "./manifest.ts";

/**
 * Returns the state of a catalog that a promotion has handed on, as its next write stores it. The rows stay. The new seed ends all
 * readings and questions that began on the former primary, and is the same on all servers.
 */
export function afterPromotion({ inheritance, ...state }: CatalogState): CatalogState {
  const stored = inheritance && decodeManifest(state.manifest);
  if (stored === undefined) return state;
  const position =
    stored.position && JSON.stringify(inherited(JSON.parse(stored.position) as OrderPlace, inheritance));
  const seeds = { seed: state.version, keySeed: stored.keySeed ?? stored.seed };
  return { ...state, manifest: encodeManifest({ ...stored, ...seeds, position }) };
}
