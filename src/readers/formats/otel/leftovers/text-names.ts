/**
 * What the name of an attribute, an event or a member says about the text that it holds.
 *
 * @module
 */

import { cachedByName, wordsOf } from "../../vocabulary.ts";

/**
 * `speech`: somebody has said it. `contents`: it is any input or output. `aside`: it and all below it describe, configure or report,
 * and are no part of a conversation.
 */
export type TextName = "speech" | "contents" | "aside";

const anyOf = (words: string): string => `(?:${words.trim().split(/\s+/).join("|")})`;

const asideWords = anyOf(`
  descriptions? desc schemas? definitions? templates? instructions? system examples? goal backstory tools functions
  errors? exception stack stacktrace traceback warning db sql statement headers? code
  reasoning thinking thoughts? evaluation explanation feedback`);
const asideEndings = anyOf(`
  ids? names? type kind role status state reasons? model version format mode level msg title tags? url uri path agent stop sequences`);
const speechEndings = anyOf(`
  questions? answers? transcripts? transcription utterances? reply replies completions? prompts? said`);
const contentWords = anyOf(
  "texts? contents? parts messages? inputs? outputs? requests? responses? results? body query arguments args choices?",
);

const aside = new RegExp(` ${asideWords}(?: |$)| ${asideEndings}$`);
const speech = new RegExp(
  ` (?:${speechEndings}(?: (?:text|content|value))?|(?:user|human|assistant|bot) ${contentWords})$`,
);
const contents = new RegExp(` ${contentWords}(?: (?:value|json|data|\\d+))?$`);

export const textNamed: (name: string) => TextName | undefined = cachedByName((name) => {
  const words = wordsOf(name);
  if (aside.test(words)) return "aside";
  if (speech.test(words)) return "speech";
  return contents.test(words) ? "contents" : undefined;
});
