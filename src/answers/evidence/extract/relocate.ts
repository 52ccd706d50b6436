/**
 * Fits the reading of a whole conversation to the entries that an extract discloses.
 *
 * @module
 */

import { resultStatementOf, type Statement, statementOf, statementsOf } from "../differences.ts";
import {
  isGap,
  type Place,
  placeText,
  type Reading,
  type ReadingMessage,
  type ReadingPart,
} from "../reading.ts";

const withheldPart: ReadingPart = { kind: "withheld", name: "", failed: false, text: "" };

/**
 * Gives each text a place at which `disclosed` has it, and marks each text that `disclosed` lacks as withheld. With `sharesCopies`,
 * one disclosed copy stands for all repeats of a text.
 */
export function relocated(whole: Reading, disclosed: Reading, sharesCopies: boolean): Reading {
  const idOf = (statement: Statement): string => `${placeText(statement)} ${statement.key}`;
  const found = statementsOf(disclosed);
  const exact = new Set(found.map(idOf));
  const claimed = new Set(statementsOf(whole).map(idOf));
  // Reversed, so that `pop` takes the first.
  const spare = Map.groupBy(found.filter((each) => !claimed.has(idOf(each))).toReversed(), ({ key }) => key);
  const shared = new Map(sharesCopies ? found.map((each) => [each.key, each]) : []);
  const contexts = new Set(disclosed.members.map(({ contextId }) => contextId));
  // A context of which nothing is disclosed has no number on the page.
  const nowhere = { contextId: whole.members[0]?.contextId ?? "", sequence: 0 };
  const kept = ({ contextId, sequence }: Place): Place =>
    contexts.has(contextId) ? { contextId, sequence } : nowhere;
  const placeOf = (statement: Statement | undefined): Place | undefined => {
    if (statement === undefined) return undefined;
    const place = exact.has(idOf(statement))
      ? statement
      : (spare.get(statement.key)?.pop() ?? shared.get(statement.key));
    return place === undefined && !statement.isStock ? undefined : kept(place ?? statement);
  };
  const messageOf = (message: ReadingMessage): ReadingMessage => {
    if (isGap(message)) return message;
    const places = message.parts.map((part) => placeOf(statementOf(message, part)));
    const parts = message.parts.flatMap((part, at): ReadingPart[] => {
      const place = placeOf(resultStatementOf(part));
      const result =
        place && typeof part.result === "object" ? { ...place, text: part.result.text } : undefined;
      // The result of a withheld call stands alone.
      if (places[at] === undefined)
        return [
          withheldPart,
          ...(result ? [{ kind: "result", name: "", failed: part.failed, text: result.text }] : []),
        ];
      const isLost = part.result !== undefined && result === undefined;
      return [isLost ? { ...part, failed: false, result: "withheld" } : { ...part, result }];
    });
    const isWithheld = parts.length > 0 && parts.every((part) => part === withheldPart);
    return {
      ...message,
      ...(isWithheld && { agent: "", model: "" }),
      ...(places.find((place) => place !== undefined) ?? kept(message)),
      parts,
    };
  };
  return { ...whole, messages: whole.messages.map(messageOf) };
}
