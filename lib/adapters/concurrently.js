import { inLanes } from "../system/in-lanes.js";
export const callsMax = 16;
export async function firstDefined(inputs, count, call) {
    let found = [];
    for (let checked = 0; found.length < count && checked < inputs.length;) {
        const next = inputs.slice(checked, checked + count - found.length);
        found = found.concat((await inLanes(next, callsMax, call)).filter((result) => result !== undefined));
        checked += next.length;
    }
    return found;
}
