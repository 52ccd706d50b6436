import { type JSX, render } from "preact";
import { ContextsPage } from "./contexts/contexts-page.tsx";
import { ClusterPage } from "./health/cluster-page.tsx";
import { HealthPage } from "./health/health-page.tsx";
import { Frame } from "./shell/frame.tsx";
import { Heading } from "./shell/parts.tsx";
import { followLinks, route } from "./shell/router.ts";

function Page(): JSX.Element {
  const now = route.value;
  switch (now.page) {
    case "contexts":
      return <ContextsPage />;
    case "cluster":
      return <ClusterPage />;
    case "health":
      return <HealthPage />;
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
