import { hashBytes } from "../hasher.js";
export const rfc6962 = {
    node: (left, right, hasher) => parent(left, right, "rfc6962", hasher),
    odd: (last) => last,
};
export const seed = {
    node: (left, right, hasher) => parent(left, right, "seed", hasher),
    odd: (last, hasher) => parent(last, last, "seed", hasher),
};
export const profiles = { rfc6962, seed };
export function emptyRoot(hasher) {
    return hasher.sha256(new Uint8Array(0));
}
const pair = new Uint8Array(2 * hashBytes);
function parent(left, right, profile, hasher) {
    pair.set(left, 0);
    pair.set(right, hashBytes);
    return hasher.parents(pair, profile);
}
