/** The script in the page. Only the browser knows the path below which a proxy serves the console's modules. */

import { basePathOf } from "./shell/base-path.ts";

/** The file name of `main.tsx` as it was built. */
declare const FIRST_MODULE: string;

import(`${location.origin}${basePathOf(location.pathname)}/console/modules/${FIRST_MODULE}`).catch(() => {
  document.body.textContent =
    "The console did not load. Reload the page; a proxy must pass /console/modules/.";
});
