import { type JSX, render } from "preact";
import { ContextPage } from "./context/context-page.tsx";
import { ContextsPage } from "./contexts/contexts-page.tsx";
import { EntryPage } from "./entry/entry-page.tsx";
import { ClusterPage } from "./health/cluster-page.tsx";
import { HealthPage } from "./health/health-page.tsx";
import { Frame } from "./shell/frame.tsx";
import { Heading } from "./shell/parts.tsx";
import { followLinks, route } from "./shell/router.ts";
import { VerifyPage } from "./verify/verify-page.tsx";

function Page(): JSX.Element {
  const now = route.value;
  switch (now.page) {
    case "contexts":
      return <ContextsPage />;
    case "context":
      return <ContextPage contextId={now.contextId} />;
    case "cluster":
      return <ClusterPage />;
    case "health":
      return <HealthPage />;
    case "entry":
      return <EntryPage contextId={now.contextId} sequence={now.sequence} />;
    case "verify":
      return <VerifyPage />;
    default:
      return <Heading title="There is no such page" />;
  }
}

followLinks();
render(
  <Frame>
    <Page />
  </Frame>,
  document.body,
);
