/**
 * Two ways to work a page, which count their clicks. Pressing a control, choosing an option and entering a field are one click each.
 *
 * @module
 */

import type { Locator } from "playwright-core";

export interface Hands {
  clicks: number;
  press(control: Locator): Promise<void>;
  choose(select: Locator, label: string): Promise<void>;
  /** Gives a field the focus. */
  enter(field: Locator): Promise<void>;
}

const tabsMax = 80;

export class Mouse implements Hands {
  clicks = 0;

  async press(control: Locator): Promise<void> {
    this.clicks += 1;
    await control.click();
  }

  async choose(select: Locator, label: string): Promise<void> {
    this.clicks += 1;
    await select.selectOption({ label });
  }

  async enter(field: Locator): Promise<void> {
    await this.press(field);
  }
}

/** Reaches each control with the Tab key. Playwright's `press` would also focus one that no key leads to. */
export class Keyboard implements Hands {
  clicks = 0;

  async press(control: Locator): Promise<void> {
    await this.enter(control);
    await control.page().keyboard.press("Enter");
  }

  async choose(select: Locator, label: string): Promise<void> {
    await this.enter(select);
    await select.page().keyboard.press(label.charAt(0));
  }

  async enter(control: Locator): Promise<void> {
    this.clicks += 1;
    await control.waitFor();
    const page = control.page();
    const focused = control.and(page.locator(":focus"));
    for (let tabs = 0; (await focused.count()) === 0; tabs++) {
      if (tabs === tabsMax) throw new Error(`Tab does not lead to ${await control.ariaSnapshot()}`);
      await page.keyboard.press("Tab");
    }
  }
}
