import { readFailure } from "../../../client/index.js";
const word = /[^\s"“”„‟＂«»「」、。,.;:!?*/\\|=&@()[\]{}<>\p{Cs}]{1,1000}/gu;
const pieceWords = 64;
const pieceCharacters = 2000;
const summedHits = 50;
export async function wordScores(query, count, search) {
    const words = [...new Set(query.match(word))];
    const text = words.join(" ");
    const characters = Array.from(words.join("")).length;
    const needed = Math.max(Math.ceil(words.length / pieceWords), Math.ceil(characters / pieceCharacters));
    // Each piece has words from all over the message: one of common words alone would match those.
    const pieces = dealt(words, needed);
    const rankings = [];
    for (let piece; (piece = pieces.pop());) {
        const part = piece.join(" ");
        try {
            rankings.push(await search(part, part === text ? count : Math.max(count, summedHits)));
        }
        catch (error) {
            const { reason, field } = readFailure(error);
            if (reason !== "PARAMETER_INVALID" || field !== "text" || Array.from(part).length < 4)
                throw error;
            pieces.push(...halvesOf(piece));
        }
    }
    return added(rankings);
}
function dealt(words, pieces) {
    return [...Map.groupBy(words, (_, at) => at % pieces).values()];
}
function halvesOf(piece) {
    if (piece.length > 1)
        return dealt(piece, 2);
    // Scripts without spaces match by pairs of characters, so the halves overlap.
    const characters = Array.from(piece.join(""));
    const middle = Math.floor(characters.length / 2);
    return [[characters.slice(0, middle + 1).join("")], [characters.slice(middle).join("")]];
}
function added(rankings) {
    const totals = new Map();
    for (const ranking of rankings)
        for (const [place, [name, score]] of [...ranking].entries()) {
            const { sum, best } = totals.get(name) ?? { sum: 0, best: score };
            totals.set(name, { sum: sum + (place < summedHits ? score : 0), best: Math.max(best, score) });
        }
    return new Map(Array.from(totals, ([name, { sum, best }]) => [name, Math.max(sum, best)]));
}
