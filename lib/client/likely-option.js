import { editDistance, isMisspelling } from "../core/spelling.js";
const synonyms = [
    "text q query search words",
    "timezone tz zone",
    "during period since",
    "since from start",
    "until to end",
    "after aftersequence startafter from since cursor",
    "before beforesequence to until",
    "pagetoken nextpagetoken cursor",
    "limit top n max count size pagesize",
    "sort order orderby sortby",
    "where filter",
    "by author",
    "changedfile file path",
    "agent service",
    "newestfirst newest reverse",
    "note comment",
    "feedback flagged",
    "metadata meta",
    "attemptsmax attempts retries maxretries",
    "score value",
    "payload value data body content",
    "vector embedding",
    "depth maxdepth",
    "url baseurl endpoint server address",
    "token apikey",
    "client ledger",
    "signal abortsignal",
].map((names) => names.split(" "));
export function likelyOption(given, names) {
    const plain = plainName(given);
    const distanceTo = (name) => editDistance(plain, plainName(name));
    const nearestFirst = names.toSorted((a, b) => distanceTo(a) - distanceTo(b));
    const rules = [
        (name) => stemOf(name) === stemOf(plain),
        (name) => synonyms.some((group) => group.includes(plain) && group.includes(name)),
        (name) => isMisspelling(plain, name) || hasSwappedLetters(plain, name),
    ];
    return rules.flatMap((rule) => nearestFirst.filter((name) => rule(plainName(name))))[0];
}
function plainName(name) {
    return name.slice(0, 64).replace(/[-_]/g, "").toLowerCase();
}
function stemOf(plain) {
    return plain.replace(/(?<=...)(?:ids?|name|[mn]?s)$/, "");
}
function hasSwappedLetters(a, b) {
    return editDistance(a, b) === 2 && a.split("").toSorted().join("") === b.split("").toSorted().join("");
}
