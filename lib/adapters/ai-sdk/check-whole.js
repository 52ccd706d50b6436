export function checkWhole(field, value, min, max) {
    if (!Number.isInteger(value) || value < min || value > max)
        throw new RangeError(`${field} is ${value}: give a whole number from ${min} to ${max}`);
}
