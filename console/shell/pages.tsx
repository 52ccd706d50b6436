import type { JSX } from "preact";
import { ContextOrTrace } from "../traces/context-or-trace.tsx";
import { lazy } from "./lazy.tsx";
import { Heading } from "./parts.tsx";
import { route } from "./router.ts";

const HomePage = lazy(async () => (await import("../home/home-page.tsx")).HomePage);

const ConversationsPage = lazy(
  async () => (await import("../conversations/conversations-page.tsx")).ConversationsPage,
);

const MorePage = lazy(async () => (await import("../more/more-page.tsx")).MorePage);

const UsagePage = lazy(async () => (await import("../usage/usage-page.tsx")).UsagePage);

const PersonPage = lazy(async () => (await import("../person/person-page.tsx")).PersonPage);

const MemberPage = lazy(async () => (await import("../context/member-page.tsx")).MemberPage);

const SearchPage = lazy(async () => (await import("../search/search-page.tsx")).SearchPage);

const TracesPage = lazy(async () => (await import("../traces/traces-page.tsx")).TracesPage);

const EntryPage = lazy(async () => (await import("../entry/entry-page.tsx")).EntryPage);

const WhyPage = lazy(async () => (await import("../why/why-page.tsx")).WhyPage);

const VerifyPage = lazy(async () => (await import("../verify/verify-page.tsx")).VerifyPage);

const ClusterPage = lazy(async () => (await import("../health/cluster-page.tsx")).ClusterPage);

const HealthPage = lazy(async () => (await import("../health/health-page.tsx")).HealthPage);

export function Page(): JSX.Element {
  const now = route.value;
  switch (now.page) {
    case "more":
      return <MorePage />;
    case "contexts":
      return <HomePage />;
    case "search":
      return <SearchPage />;
    case "conversations":
      return <ConversationsPage />;
    case "usage":
      return <UsagePage />;
    case "person":
      return <PersonPage />;
    case "member":
      return <MemberPage contextId={now.contextId} />;
    case "context":
      return <ContextOrTrace contextId={now.contextId} />;
    case "traces":
      return <TracesPage />;
    case "entry":
      return <EntryPage contextId={now.contextId} sequence={now.sequence} />;
    case "why":
      return <WhyPage contextId={now.contextId} sequence={now.sequence} />;
    case "verify":
      return <VerifyPage />;
    case "cluster":
      return <ClusterPage />;
    case "health":
      return <HealthPage />;
    default:
      return <Heading title="There is no such page" />;
  }
}
