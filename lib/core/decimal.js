export const zero = { units: 0n, scale: 0 };
const exponentMax = 400;
const powersOfTen = [];
export function parseDecimal(text, lengthMax) {
    if (text.length > lengthMax)
        return undefined;
    const [, sign, whole = "", fraction = "", exponent = "0"] = /^([+-]?)(\d*)(?:\.(\d*))?(?:[eE]([+-]?\d+))?$/.exec(text.trim()) ?? [];
    if (whole + fraction === "" || Math.abs(Number(exponent)) > exponentMax)
        return undefined;
    const units = BigInt(`${sign}${whole}${fraction}`);
    const scale = fraction.length - Number(exponent);
    return scale >= 0 ? { units, scale } : { units: units * powerOfTen(-scale), scale: 0 };
}
export function addDecimals(a, b) {
    if (a.scale === b.scale)
        return { units: a.units + b.units, scale: a.scale };
    const [fine, coarse] = a.scale > b.scale ? [a, b] : [b, a];
    return { units: fine.units + coarse.units * powerOfTen(fine.scale - coarse.scale), scale: fine.scale };
}
export function decimalText({ units, scale }) {
    const digits = (units < 0n ? -units : units).toString().padStart(scale + 1, "0");
    const point = digits.length - scale;
    // The pattern /0+$/ takes quadratic time on the zeros of a small number.
    let end = digits.length;
    while (end > point && digits[end - 1] === "0")
        end -= 1;
    const fraction = digits.slice(point, end);
    return `${units < 0n ? "-" : ""}${digits.slice(0, point)}${fraction === "" ? "" : `.${fraction}`}`;
}
function powerOfTen(exponent) {
    return (powersOfTen[exponent] ??= 10n ** BigInt(exponent));
}
