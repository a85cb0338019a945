import { join } from 'node:path';
import { FORMAT_VERSION, RELEASE } from '@batonmq/host/internals';
import { source as axeSource, type AxeResults } from 'axe-core';
import type { Browser, Locator, Page } from 'playwright-core';
import { TIMEOUT_FACTOR, eventually } from '../../../harness/deadline';

const LIMIT_MS = 15_000;
const WIDE = { width: 1360, height: 860 };
const NARROW = { width: 390, height: 800 };
/** If set, `check` saves its screenshots there. */
const SCREENSHOTS = process.env['BATONMQ_E2E_SCREENSHOTS'];

/** How the console shows the release of a server of this build. */
export const OWN_RELEASE = `${RELEASE}, format ${FORMAT_VERSION}`;

/** Retries assertions until they hold. */
export const soon = (what: string, assert: () => unknown): Promise<true> =>
  eventually(
    LIMIT_MS,
    what,
    async () => {
      await assert();
      return true as const;
    },
    250,
  );

/** A browser tab of the console, operated by roles and labels as a user would. It records every browser error. */
export class Tab {
  private errors: string[] = [];

  private constructor(readonly page: Page) {}

  /** With its own cookies and storage. */
  static async open(browser: Browser, baseURL: string): Promise<Tab> {
    const page = await browser.newPage({
      baseURL,
      viewport: WIDE,
      locale: 'en-US',
      timezoneId: 'UTC',
      reducedMotion: 'reduce',
    });
    page.setDefaultTimeout(LIMIT_MS * TIMEOUT_FACTOR);
    const tab = new Tab(page);
    page.on('pageerror', (error) => tab.errors.push(String(error)));
    page.on('console', (line) => {
      if (['error', 'warning'].includes(line.type())) tab.errors.push(`${line.text()} ${line.location().url}`);
    });
    page.on('dialog', (dialog) => {
      tab.errors.push(`a script opened a dialog: ${dialog.message()}`);
      return dialog.dismiss();
    });
    page.on('request', (request) => {
      if (!/^data:/.test(request.url()) && !request.url().startsWith(baseURL)) {
        tab.errors.push(`requested ${request.url()}`);
      }
    });
    return tab;
  }

  /** The errors since the last call. Chromium also logs each error response as one. */
  takeErrors(): string[] {
    return this.errors.splice(0);
  }

  get dialog(): Locator {
    return this.page.getByRole('dialog');
  }

  card(name: string): Locator {
    return this.page.getByRole('region', { name, exact: true });
  }

  click(name: string, within: Page | Locator = this.page): Promise<void> {
    const named = { name, exact: true };
    return within.getByRole('button', named).or(within.getByRole('link', named)).first().click();
  }

  sees(text: string | RegExp, within: Page | Locator = this.page): Promise<void> {
    return within.getByText(text).first().waitFor();
  }

  /** The cells of a table, row by row. */
  async rows(name: string): Promise<string[][]> {
    const rows = await this.page.getByRole('table', { name, exact: true }).locator('tbody tr').allInnerTexts();
    return rows.map((row) => row.split('\t').map((cell) => cell.trim()));
  }

  /** A labelled value, such as a large number at the top of a page. */
  value(label: string): Promise<string> {
    return this.page.locator(`dt:text-is("${label}") + dd`).first().innerText();
  }

  /** Sets fields by their labels: a boolean checks a box or a radio button. */
  async fill(values: Readonly<Record<string, string | boolean>>, within: Page | Locator = this.page): Promise<void> {
    for (const [label, value] of Object.entries(values)) {
      const field = within.getByLabel(label, { exact: true }).and(within.locator('input, select, textarea'));
      if (typeof value === 'boolean') await field.setChecked(value);
      else if (await field.evaluate((element) => element.tagName === 'SELECT')) await field.selectOption(value);
      else await field.fill(value);
    }
  }

  /** Opens the dialog of an action, and fills it in. */
  async begin(action: string, values: Parameters<Tab['fill']>[0] = {}): Promise<void> {
    await this.click(action);
    await this.dialog.waitFor();
    await this.fill(values, this.dialog);
  }

  /** Submits the open dialog. @returns the confirmation, or the error that the dialog shows */
  async confirm(): Promise<string> {
    await this.dialog.locator('button.primary').click();
    const error = this.dialog.getByRole('alert');
    await eventually(LIMIT_MS, 'the action ends', async () => !(await this.dialog.isVisible()) || error.isVisible());
    if (!(await error.isVisible())) return this.page.locator('.toast p').innerText();
    const text = await error.innerText();
    await this.click('Cancel', this.dialog);
    return text;
  }

  async perform(action: string, values: Parameters<Tab['fill']>[0] = {}): Promise<string> {
    await this.begin(action, values);
    return this.confirm();
  }

  /** Checks the current view with axe and for overflow: wide, light and English, then narrow, dark and Chinese. */
  async check(name: string): Promise<void> {
    await this.page.getByRole('status', { name: 'Loading' }).first().waitFor({ state: 'hidden' });
    await this.inspect(`${name}-wide-light-en`);
    await this.press('Dark mode', '中文');
    await this.screenshot(`${name}-wide-dark-zh`);
    await this.page.setViewportSize(NARROW);
    await this.inspect(`${name}-narrow-dark-zh`);
    await this.press('English', 'Light mode');
    await this.screenshot(`${name}-narrow-light-en`);
    await this.page.setViewportSize(WIDE);
  }

  /** Also reaches the buttons behind a dialog, or in the closed menu. */
  private async press(...names: string[]): Promise<void> {
    for (const name of names) {
      await this.page.locator(`.tools > button:is([title="${name}"], :text-is("${name}"))`).dispatchEvent('click');
    }
  }

  private async inspect(name: string): Promise<void> {
    if (await this.page.evaluate('window.axe === undefined')) await this.page.evaluate(axeSource);
    const { violations } = await this.page.evaluate<AxeResults>(
      `axe.run({ preload: false, resultTypes: ['violations'] })`,
    );
    await this.screenshot(name);
    const found = violations.flatMap(({ id, nodes }) =>
      nodes.map(({ html, failureSummary }) => `${id}: ${html} ${failureSummary}`),
    );
    const overflow = await this.page.evaluate('document.documentElement.scrollWidth - innerWidth > 0');
    // A table may scroll sideways, but a lag and a server's state must be visible without that.
    const hiddenColumns = await this.page.evaluate(`[...document.querySelectorAll('.table th')]
      .filter((th) => (th.matches('.end') ? ['State', '状态'] : ['Lag', '堆积']).includes(th.textContent))
      .filter((th) => th.getBoundingClientRect().right > th.closest('.table').getBoundingClientRect().right + 1)
      .map((th) => th.textContent)`);
    // On a phone, so must everything in a list of messages or policies, and in a dialog.
    const cutMessages = await this.page.evaluate(`innerWidth < 600 &&
      [...document.querySelectorAll('.table.stacked, dialog .table')]
        .some((list) => list.scrollWidth > list.clientWidth + 1)`);
    const expected = { name, found: [], overflow: false, hiddenColumns: [], cutMessages: false };
    expect({ name, found, overflow, hiddenColumns, cutMessages }).toEqual(expected);
  }

  private async screenshot(name: string): Promise<void> {
    if (SCREENSHOTS === undefined) return;
    const fullPage = !(await this.dialog.isVisible());
    await this.page.screenshot({ path: join(SCREENSHOTS, `${name}.png`), fullPage, caret: 'initial' });
  }
}
