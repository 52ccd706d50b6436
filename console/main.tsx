import { render } from "preact";
import { Frame } from "./shell/frame.tsx";
import { Page } from "./shell/pages.tsx";
import { followLinks } from "./shell/router.ts";

followLinks();
render(
  <Frame>
    <Page />
  </Frame>,
  document.body,
);
