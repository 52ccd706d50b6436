"""Ranks by all words of a message, which may be more than one search of the server takes.

src/adapters/langgraph/store/word-scores.ts gives the same scores.
"""

import math
import re
from collections import defaultdict
from collections.abc import Awaitable, Callable, Iterable, Mapping

from .. import LedgerError

_WORD = re.compile(r'[^\s"\u201c-\u201f\uff02«»「」、。,.;:!?*/\\|=&@()\[\]{}<>\ud800-\udfff]{1,1000}')
"""Without quotation marks, which would make a phrase required."""
_PIECE_WORDS = 64
_PIECE_CHARACTERS = 2000
_SUMMED_HITS = 50
"""Only so many hits of each piece add up, so that no score depends on the page that is asked for."""


async def word_scores[Name](
    query: str, count: int, search: Callable[[str, int], Awaitable[Mapping[Name, float]]]
) -> dict[Name, float]:
    """Returns the scores of at least the best `count` matches. `search` does that for one text, the best first."""
    words = list(dict.fromkeys(_WORD.findall(query)))
    number = max(math.ceil(len(words) / _PIECE_WORDS), math.ceil(sum(map(len, words)) / _PIECE_CHARACTERS))
    # Each piece has words from all over the message: one of common words alone would match those.
    pieces = [words[at::number] for at in range(min(number, len(words)))]
    rankings: list[Mapping[Name, float]] = []
    while pieces:
        piece = pieces.pop()
        try:
            rankings.append(await search(" ".join(piece), count if piece == words else max(count, _SUMMED_HITS)))
        except LedgerError as error:
            if (error.reason, error.field) != ("PARAMETER_INVALID", "text") or len("".join(piece)) < 4:
                raise
            pieces += _halves_of(piece)
    return _added(rankings)


def _halves_of(piece: list[str]) -> list[list[str]]:
    if len(piece) > 1:
        return [piece[::2], piece[1::2]]
    # Scripts without spaces match by pairs of characters, so the halves overlap.
    [word] = piece
    return [[word[: len(word) // 2 + 1]], [word[len(word) // 2 :]]]


def _added[Name](rankings: Iterable[Mapping[Name, float]]) -> dict[Name, float]:
    sums: dict[Name, float] = defaultdict(float)
    best: dict[Name, float] = {}
    for ranking in rankings:
        for place, (name, score) in enumerate(ranking.items()):
            sums[name] += score if place < _SUMMED_HITS else 0
            best[name] = max(score, best.get(name, score))
    return {name: max(sums[name], score) for name, score in best.items()}
