/**
 * What a search adds to the list.
 *
 * @module
 */

import type { JSX } from "preact";
import type { ConversationCounts } from "../../src/client/conversations.ts";
import { entryNamed } from "../home/search-box.tsx";
import { useLoaded } from "../shell/loading.ts";
import { Text, Time } from "../shell/parts.tsx";
import {
  changedLink,
  contextLink,
  conversationsLink,
  parameter,
  personLink,
  searchLink,
} from "../shell/router.ts";
import { ledger } from "../shell/server.ts";
import { tallyText } from "./filter-bar.tsx";
import { sharedFilters } from "./filters.ts";

/** Offers what the text is the id of, in any period. A refusal only means that the text is no id. */
export function Offers({ text }: { readonly text: string }): JSX.Element {
  const prefix = parameter("prefix");
  const ofUser = useLoaded(
    (signal) => ledger.conversations({ user: text, prefix, sort: "time", limit: 1, pagesMax: 10, signal }),
    [text, prefix],
  );
  const { value: link } = useLoaded((signal) => linkOfId(text, signal), [text]);
  const newest = ofUser.value?.conversations[0];
  return (
    <>
      {newest !== undefined && (
        <p class="card offer">
          <a href={personLink(text, prefix)}>
            Person{" "}
            <b>
              <Text of={text} />
            </b>
          </a>
          <span class="muted grow">
            Last seen <Time of={newest.ended ?? newest.updated} relative />
          </span>
          <a class="button" href={conversationsLink({ user: text, prefix })}>
            Their conversations
          </a>
        </p>
      )}
      {link !== undefined && (
        <p class="card offer">
          <a href={link}>
            Open{" "}
            <b>
              <Text of={text} />
            </b>
          </a>
        </p>
      )}
    </>
  );
}

async function linkOfId(text: string, signal: AbortSignal): Promise<string | undefined> {
  const [first] = await Array.fromAsync(ledger.list({ prefix: text, limit: 1, signal }));
  return first?.contextId === text ? contextLink(text) : (await entryNamed(text, signal))[0]?.link;
}

interface TotalProps {
  readonly words: string;
  readonly counts: ConversationCounts | undefined;
}

export function SearchTotal({ words, counts }: TotalProps): JSX.Element {
  const { all, otherEntries } = counts ?? {};
  const noun = all?.count === 1 && !all.atLeast ? "conversation" : "conversations";
  return (
    <p class="search-total muted">
      <span>
        Found in {tallyText(all)} {noun}
        {sharedFilters().during !== undefined && " of this period"}
      </span>
      {/\s/.test(words) && !/["“”]/.test(words) && (
        <a href={changedLink({ text: `"${words}"` })}>Only the exact phrase</a>
      )}
      {otherEntries !== undefined && (otherEntries.count > 0 || otherEntries.atLeast) && (
        <a href={searchLink({ q: words, prefix: parameter("prefix"), outside: "true" })}>
          {otherEntries.count > 0 ? tallyText(otherEntries) : "Look"} in other entries
        </a>
      )}
    </p>
  );
}
