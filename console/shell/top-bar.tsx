import type { JSX } from "preact";
import { useLayoutEffect, useRef } from "preact/hooks";
import { EnvironmentChoice } from "./environment-choice.tsx";
import { submitted } from "./parts.tsx";
import { PeriodChoice } from "./period-choice.tsx";
import {
  carriedFilters,
  changedLink,
  conversationsLink,
  go,
  pageLink,
  parameter,
  path,
  route,
  takesPeriod,
  usageLink,
} from "./router.ts";
import { caller } from "./server.ts";

/** The three tabs, and for a caller who is let in, the search box, the environment and the period of the pages that have one. */
export function TopBar(): JSX.Element {
  const filters = carriedFilters();
  const links = {
    Conversations: conversationsLink(filters),
    Usage: usageLink(filters),
    More: pageLink("more"),
  };
  return (
    <>
      <nav aria-label="Pages">
        {Object.entries(links).map(([name, link]) => (
          <a href={link} aria-current={name === currentTab() && "page"}>
            {name}
          </a>
        ))}
      </nav>
      {caller.value !== undefined && (
        <div class="top-tools">
          <SearchField />
          <EnvironmentChoice />
          {takesPeriod.value && <PeriodChoice />}
        </div>
      )}
    </>
  );
}

function currentTab(): string {
  const { page } = route.value;
  if (page === "usage") return "Usage";
  return ["conversations", "context", "member", "person", "why"].includes(page) ? "Conversations" : "More";
}

/** Narrows the list that is shown, or opens the list. The key `/` leads to it. */
function SearchField(): JSX.Element {
  const input = useRef<HTMLInputElement>(null);
  const isOnList = route.value.page === "conversations";
  const searched = isOnList ? parameter("text") : "";
  useLayoutEffect(() => {
    if (input.current !== null) input.current.value = searched;
  }, [searched, path.value]);
  useLayoutEffect(() => {
    const onKeyDown = (event: KeyboardEvent): void => {
      const isTyping = event.target instanceof Element && event.target.matches("input, textarea, select");
      if (event.key !== "/" || isTyping || event.ctrlKey || event.metaKey) return;
      event.preventDefault();
      input.current?.focus();
      input.current?.select();
    };
    document.addEventListener("keydown", onKeyDown);
    return () => document.removeEventListener("keydown", onKeyDown);
  }, []);
  const search = (text: string): void =>
    go(isOnList ? changedLink({ text }) : conversationsLink({ ...carriedFilters(), text }));
  return (
    <form role="search" aria-label="All chats" onSubmit={submitted((field) => search(field("text").trim()))}>
      <input
        ref={input}
        type="search"
        name="text"
        aria-label="Search"
        aria-keyshortcuts="/"
        placeholder="Search messages"
        maxLength={1024}
        autocomplete="off"
        autocapitalize="off"
        onInput={({ currentTarget }) => currentTarget.value === "" && searched !== "" && search("")}
      />
    </form>
  );
}
