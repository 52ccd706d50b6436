const plainWord = /^\w[\w./:@-]{0,199}$/;
export function shortModelName(model) {
    return model.slice(0, 200).toWellFormed();
}
export function priceRemedy(model) {
    const command = `converge-ledger prices set ${plainWord.test(model) ? model : "MODEL"} --input N --output N`;
    return `set one, in dollars per million tokens: ${command}`;
}
