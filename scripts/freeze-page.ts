/**
 * Generates the frozen copies that check the evidence of versions 0.4.0 and 0.5.0, from their commits.
 *
 * @module
 */

import { frozenCopies, frozenText } from "./steps/frozen-page.ts";

for (const copy of frozenCopies) await Bun.write(copy.file, await frozenText(copy));
