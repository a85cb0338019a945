import { join } from 'node:path';
import type { Page } from 'playwright-core';
import { launchChromium } from '../../harness/chromium';
import { eventually } from '../../harness/deadline';
import { E2E_ROOT, withTemporaryDirectory } from '../../harness/paths';
import { TestProcess } from '../../harness/test-process';
import { interopSuite } from '../../harness/jest/interop-suite';

const LIMIT_MS = 120_000;
const MAIN = join(E2E_ROOT, '..', 'examples', 'agent-sessions', 'main.mjs');

async function interruptReplies(page: Page): Promise<void> {
  const replies = page.locator('.reply');
  const ask = async (prompt: string): Promise<void> => {
    await page.getByLabel('Prompt').fill(prompt);
    await page.getByRole('button', { name: 'Send' }).click();
  };
  /** Checks the text shown now, and returns how far it has counted. */
  const counted = async (): Promise<number> => {
    const numbers = (await replies.nth(1).textContent())?.split(' ').filter(Boolean) ?? [];
    expect(numbers).toEqual(numbers.map((_, index) => String(index + 1)));
    return numbers.length;
  };
  const continuesAfter = async (interrupt: () => Promise<unknown>): Promise<void> => {
    const before = await counted();
    await interrupt();
    const target = Math.max(before, await counted()) + 15;
    await eventually(
      LIMIT_MS,
      `the reply reaches ${target}`,
      async () => (await counted().catch(() => Infinity)) >= target,
    );
    await counted();
  };
  const kill = async (what: string): Promise<void> => {
    await page.getByRole('button', { name: `Kill the ${what}` }).click();
    await page
      .getByRole('status')
      .filter({ hasText: `Killed the ${what}` })
      .waitFor();
  };

  await ask('Hello');
  await page.locator('.reply[aria-busy=false]').waitFor();
  // It outlasts the test on any machine, so that every interruption is in mid-reply.
  await ask('Count to 99999');
  await continuesAfter(async () => {});
  await continuesAfter(() => page.reload());
  await continuesAfter(() => kill('worker'));
  await continuesAfter(() => kill('master'));
  await continuesAfter(() => page.reload());
  expect(await page.locator('.prompt').allTextContents()).toEqual(['Hello', 'Count to 99999']);
  expect(await replies.first().textContent()).toBe(
    'Your message 1 was "Hello". Ask me to count to 200, and interrupt me.',
  );
}

interopSuite('examples/agent-sessions in Chromium', ['chromium'], () => {
  it('continues a reply after a reload, a killed worker and a killed master', () =>
    withTemporaryDirectory('agent-sessions', async (directory) => {
      const browser = await launchChromium();
      const example = new TestProcess([process.execPath, MAIN, directory], { env: { ...process.env, PORT: '0' } });
      try {
        await example.prints(/^Open \S+\n/m);
        const page = await browser.newPage();
        page.setDefaultTimeout(LIMIT_MS);
        await page.goto(/^Open (\S+)/.exec(example.stdout)?.[1] ?? '');
        await interruptReplies(page);
      } finally {
        await browser.close();
        await example.kill('SIGTERM');
      }
      expect(await example.exited).toBe(0);
    }));
});
