import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { SearchResult } from "../../src/client/search.ts";
import { parseQueryText } from "../../src/indexes/search/text/query-text.ts";
import { useLoaded } from "../shell/loading.ts";
import { Heading, Problem } from "../shell/parts.tsx";
import { address, searchLink } from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { Downloads } from "./downloads.tsx";
import { suggestionsOf, summableFields } from "./fields.ts";
import { Filters } from "./filters.tsx";
import { Gaps } from "./gaps.tsx";
import { Hits } from "./hits.tsx";
import { searchOutsideConversations } from "./outside-conversations.ts";
import { QuestionForm } from "./question-form.tsx";
import {
  changed,
  filtersSteps,
  idParts,
  isAboutSpans,
  type Question,
  questionOf,
  selectionOf,
  selectionParameters,
  valueOf,
} from "./question.ts";
import { Totals } from "./totals.tsx";

const hitsPerPage = 20;
/** On each side of a hit. The nearest one with another text is shown. */
const neighboursRead = 3;

export function SearchPage(): JSX.Element {
  const { search, searchParams } = address.value;
  const question = useMemo(() => questionOf(searchParams), [search]);
  const [repeats, setRepeats] = useState(0);
  const selection = `${repeats} ${selectionParameters(question).toString()}`;
  const pageToken = valueOf(question, "page");
  // Without words, the neighbours of a hit are mostly hits too.
  const around = question.has("q") ? neighboursRead : 0;
  const isOutside = valueOf(question, "outside") === "true";
  const { value: result, problem } = useLoaded(
    (signal) => {
      const options = {
        ...selectionOf(question),
        limit: hitsPerPage,
        around,
        current: true,
        messagesFirst: !isOutside,
        pageToken,
        signal,
      };
      return isOutside ? searchOutsideConversations(options) : ledger.search(options);
    },
    [selection, pageToken, around, isOutside],
  );
  const suggestions = useMemo(() => suggestionsOf(result?.hits ?? []), [result]);
  const summable = useMemo(() => summableFields(result?.hits ?? []), [result]);

  // A count begins after the hits have come, and only if it can find something. It lasts from page to page.
  const counted = useRef("");
  if (result !== undefined && (result.hits.length > 0 || !result.complete)) counted.current = selection;
  // Totals and downloads would include the conversations.
  const hasMatches = counted.current === selection && !isOutside;
  // Merely opening the page does not make the server read the whole ledger, also if it brings an environment along.
  const isAsked = question.keys().some((name) => name !== "label");

  // A bar or a link that changes the question leaves the page, and the keyboard would lose its place.
  const summary = useRef<HTMLParagraphElement>(null);
  const [firstQuestion] = useState(question);
  useEffect(() => {
    if (question !== firstQuestion && document.activeElement === document.body)
      summary.current?.focus({ preventScroll: true });
  }, [question]);

  const words = valueOf(question, "q");
  const parts = idParts(/^"(.*)"$/.exec(words)?.[1] ?? "");
  return (
    <>
      <Heading title="Search entries" />
      <div class="card page search-question">
        <QuestionForm question={question} onRepeat={() => setRepeats(repeats + 1)} />
        <Filters question={question} suggestions={suggestions} />
      </div>
      <Problem text={problem} />
      {hasMatches && isAsked && (
        <Totals key={selection} question={question} suggestions={suggestions} summable={summable} />
      )}
      <div class="search-summary">
        <p ref={summary} role="status" tabIndex={-1}>
          {problem === undefined && summaryOf(question, result)}
        </p>
        {isOutside && (
          <p class="muted">
            Conversations are left out.{" "}
            <a href={searchLink(changed(question, { outside: "" }))}>Include them</a>
          </p>
        )}
        {result !== undefined && !/["“”]/.test(words) && parseQueryText(words).words.length > 1 && (
          <p class="muted">
            Any word may match.{" "}
            <a href={searchLink(changed(question, { q: `"${words}"` }))}>Only the exact phrase</a>
          </p>
        )}
        {result !== undefined && parts.length > 0 && (
          <p class="muted">
            Searched as a phrase.{" "}
            <a href={searchLink(changed(question, { q: parts.join(" ") }))}>Match any part</a>
          </p>
        )}
        {hasMatches && !isAsked && (
          <a href={searchLink(changed(question, { group_by: "day" }))}>
            Count all {question.size > 0 ? "steps" : "entries"}
          </a>
        )}
        {hasMatches && <Downloads question={question} />}
      </div>
      <Gaps title="Some entries were not searched" gaps={result?.gaps ?? []} />
      {result !== undefined && result.hits.length > 0 && <Hits hits={result.hits} words={words} />}
      <Pages question={question} next={result?.nextPageToken ?? ""} />
    </>
  );
}

function summaryOf(question: Question, result: SearchResult | undefined): string {
  if (result === undefined) return "Searching…";
  const { length } = result.hits;
  if (length === 0) {
    if (question.has("outside") && result.nextPageToken !== "")
      return "No hit so far. The next page looks further.";
    if (question.has("page")) return "There are no more hits.";
    if (question.size === 0) return "There are no entries that you may read.";
    if (result.nextPageToken !== "") return "No hit among the newest entries. The next page has older ones.";
    if (question.has("label"))
      return "No message with these labels matches. Try other words or fewer filters.";
    if (filtersSteps(question))
      return "No step of a conversation matches. Try a longer time or fewer filters.";
    return isAboutSpans(question)
      ? "No span matches. Spans come from OpenTelemetry traces; try a longer time or fewer filters."
      : "No entry matches. Try other words, a longer time or fewer filters.";
  }
  const hits = length === 1 ? "hit" : "hits";
  const order = question.has("q") ? "best first" : "newest first";
  if (question.has("page")) return `${length} more ${hits}, ${order}`;
  return `${result.nextPageToken === "" ? "" : "The first "}${length} ${hits}, ${order}`;
}

function Pages({
  question,
  next,
}: {
  readonly question: Question;
  readonly next: string;
}): JSX.Element | null {
  if (next === "" && !question.has("page")) return null;
  const link = (name: string, page: string): JSX.Element => (
    <a class="button" href={searchLink(changed(question, { page }))} onClick={() => scrollTo(0, 0)}>
      {name}
    </a>
  );
  return (
    <nav class="chips" aria-label="Pages of hits">
      {question.has("page") && link("First page", "")}
      {next !== "" && link("Next page", next)}
    </nav>
  );
}
