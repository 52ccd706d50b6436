/**
 * Generates the copies in frozen/, which check the evidence of earlier releases, from their commits.
 *
 * @module
 */

import { frozenCopies, frozenText } from "./steps/frozen-page.ts";

for (const copy of frozenCopies) await Bun.write(copy.file, await frozenText(copy));
