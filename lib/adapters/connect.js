import { AddressRotation, readAddresses } from "../client/addresses.js";
import { checkedClient } from "../client/checked-client.js";
import { uncheckedClient } from "../client/ledger-client.js";
import { clientRules } from "../client/option-rules.js";
import { object, text } from "../client/options.js";
export const adapterRules = { ...clientRules, client: object, prefix: text };
const rotations = new Map();
const rotationsMax = 32;
export function connect(options) {
    if (typeof options !== "object" || options === null)
        throw new TypeError('say where the ledger is, such as { url: "http://localhost:8080" }');
    const { client, ...others } = options;
    if (client === undefined)
        return checkedClient(uncheckedClient(others, sharedRotation(others.url)));
    const [ignored] = Object.entries(others).find(([name, value]) => name in clientRules && value !== undefined) ?? [];
    if (ignored !== undefined)
        throw new TypeError(`${ignored} has no effect beside client: give it to createLedgerClient`);
    return client;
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
