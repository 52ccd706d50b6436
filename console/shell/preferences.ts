/**
 * Switches that hold on all pages of a browser's tab, also after a reload.
 *
 * @module
 */

import { type Signal, signal } from "@preact/signals";
import { unlessThrown } from "../../src/core/unless-thrown.ts";

/** While it is on, no number, duration, cost or time is rounded. */
export const showsExact = preference("exact");
export const showsNumbers = preference("entry-numbers");

/** A browser may refuse to store it. */
function preference(name: string): Signal<boolean> {
  const key = `converge-ledger/${name}`;
  const isOn = signal(unlessThrown(() => sessionStorage.getItem(key)) === "true");
  isOn.subscribe((value) =>
    unlessThrown(() => (value ? sessionStorage.setItem(key, "true") : sessionStorage.removeItem(key))),
  );
  return isOn;
}
