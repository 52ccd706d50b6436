import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { lazy } from "../shell/lazy.tsx";
import { parameter } from "../shell/router.ts";
import { defaultPrefix, tracePrefixOf } from "./links.ts";

const ContextPage = lazy(async () => (await import("../context/context-page.tsx")).ContextPage);

const TracePage = lazy(async () => (await import("./trace-page.tsx")).TracePage);

/** A context is a trace if its address says so, or once the page of its entries has found spans in them. */
export function ContextOrTrace({ contextId }: { readonly contextId: string }): JSX.Element {
  const key = parameter("key");
  const [keyOfSpans, setKeyOfSpans] = useState<string>();
  const view = parameter("view");
  const prefix = tracePrefixOf(contextId);
  const isTrace = prefix !== undefined && (prefix.endsWith(defaultPrefix) || view === "trace");
  const hasSpans = key === keyOfSpans || (key === "" && isTrace);
  const isChat = view === "conversation" && prefix !== undefined;
  const isWanted = view !== "table" && !isChat && parameter("search") === "";
  return hasSpans && isWanted ? (
    <TracePage contextId={contextId} />
  ) : (
    <ContextPage contextId={contextId} onSpans={() => setKeyOfSpans(key)} />
  );
}
