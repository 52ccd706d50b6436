import { flagOf, furtherRates, rateText, tierMark } from "./price-rates.js";
const plainWord = /^\w[\w./:@+-]{0,199}$/;
export function shortModelName(model) {
    return model.slice(0, 200).toWellFormed();
}
export function priceRemedy(model, neededRates = []) {
    const command = [
        "converge-ledger prices set",
        plainWord.test(model) ? model : "MODEL",
        ...rateFlags(neededRates),
    ];
    return `set one, in ${rateUnits(neededRates)}: ${command.join(" ")}`;
}
export function rateUnits(neededRates) {
    return `dollars per million tokens${neededRates.includes("web_search") ? " or thousand searches" : ""}`;
}
export function rateFlags(neededRates) {
    const further = furtherRates.map(({ name }) => name).filter((name) => neededRates.includes(name));
    return ["input", "output", ...further].flatMap((name) => [flagOf(name), "N"]);
}
export function missingPrices({ name: model, spend, neededRates, }) {
    const missingRates = spend?.missingRates ?? [];
    const tiers = [...new Set([...missingRates, ...neededRates])].filter((name) => name.startsWith(tierMark));
    if (model === "")
        return [];
    const units = missingRates.filter((name) => !tiers.includes(name));
    return [
        ...(units.length === 0 ? [] : [{ name: model, lack: units.map(rateText).join(", ") }]),
        ...tiers.map((tier) => ({ name: model + tier, lack: rateText(tier) })),
    ];
}
