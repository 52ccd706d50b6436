/** The verify page with all of its code, so that a saved copy works. Its links load the other pages anew. */

import { render } from "preact";
import { Frame } from "./shell/frame.tsx";
import { VerifyPage } from "./verify/verify-page.tsx";

render(
  <Frame>
    <VerifyPage />
  </Frame>,
  document.body,
);
