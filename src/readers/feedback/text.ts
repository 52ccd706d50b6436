import type { Feedback } from "../../client/feedback.ts";

type Rating = {
  readonly [Name in "thumb" | "name" | "score" | "label" | "author"]?: Feedback[Name] | undefined;
};

/** Words all of an item but its note, such as "thumb down, relevance 0.4, by support". It has stored text. */
export function ratingText({ thumb, name, score, label, author }: Rating): string {
  const scoreWords = [name || (score !== undefined && "score"), score?.toString(), label];
  const thumbWords = thumb === "none" ? "thumb taken back" : thumb && `thumb ${thumb}`;
  const rating = [thumbWords, scoreWords.filter(Boolean).join(" ")].filter(Boolean).join(", ");
  return (rating || "note") + (author ? `, by ${author}` : "");
}
