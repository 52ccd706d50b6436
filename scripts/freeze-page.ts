/**
 * Generates the frozen copy that checks the evidence pages of version 0.4.0, from that version's commit.
 *
 * @module
 */

import { frozenFile, frozenText } from "./steps/frozen-page.ts";

await Bun.write(frozenFile, await frozenText());
