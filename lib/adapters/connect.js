import { AddressRotation, readAddresses } from "../client/addresses.js";
import { clientWithRotation } from "../client/ledger-client.js";
import { clientNames } from "../client/option-names.js";
export const adapterNames = { ...clientNames, client: true, prefix: true };
const rotations = new Map();
const rotationsMax = 32;
export function connect(options) {
    if (typeof options !== "object" || options === null)
        throw new TypeError('say where the ledger is, such as { url: "http://localhost:8080" }');
    return "client" in options ? options.client : clientWithRotation(options, sharedRotation(options.url));
}
function sharedRotation(url) {
    const addresses = readAddresses(url);
    const key = JSON.stringify(addresses);
    const rotation = rotations.get(key) ?? new AddressRotation(addresses);
    if (!rotations.has(key) && rotations.size >= rotationsMax)
        rotations.clear();
    rotations.set(key, rotation);
    return rotation;
}
