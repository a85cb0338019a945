import type { Route } from 'playwright-core';
import { soon, type Tab } from './tab';

/** Tests of tables and dialogs, with responses that the test supplies. */
export function componentTests(scene: { readonly tab: Tab }): void {
  beforeEach(async () => {
    const users = Array.from({ length: 60 }, (_, at) => ({ username: `user-${at + 10}`, userType: 'Normal' }));
    await scene.tab.page.route('/api/access?*', (route) =>
      route.fulfill({ json: { accounts: { users, policies: [] } } }),
    );
    await scene.tab.page.goto('/access');
  });
  afterEach(() => scene.tab.page.unrouteAll());

  it('leaves a page of a table that a search has removed', async () => {
    const { tab } = scene;
    await tab.click('Next page');
    await tab.sees('51–60 of 60');
    await tab.fill({ 'Search users': 'user-12' });
    await soon('the match', async () => expect((await tab.rows('Users')).map(([name]) => name)).toEqual(['user-12']));
  });

  it('sorts all pages of a table in both directions', async () => {
    const { tab } = scene;
    const users = tab.page.getByRole('table', { name: 'Users', exact: true });
    for (const first of ['user-10', 'user-69', 'user-10']) {
      await tab.click('User', users);
      await soon('the first row', async () => expect((await tab.rows('Users'))[0]?.[0]).toBe(first));
    }
  });

  it('keeps a dialog open until its change has ended, to show the error', async () => {
    const { tab } = scene;
    let pending: Route | undefined;
    await tab.page.route('/api/createUser', (route) => {
      pending = route;
    });
    await tab.begin('Create user', { 'User name': 'ann', Password: 'secret' });
    await tab.click('Create', tab.dialog);
    await soon('the change runs', async () => {
      expect(pending).toBeDefined();
      for (const name of ['Cancel', 'Close']) {
        expect(await tab.dialog.getByRole('button', { name }).isDisabled()).toBe(true);
      }
    });
    await tab.page.keyboard.press('Escape');
    await pending?.fulfill({ status: 502, json: { code: 'CLUSTER_ERROR', message: 'changed only a' } });
    await tab.sees('changed only a', tab.dialog);
    await tab.click('Cancel', tab.dialog);
    await tab.dialog.waitFor({ state: 'hidden' });
    expect(tab.takeErrors()).toEqual([expect.stringContaining('502')]);
  });
}
