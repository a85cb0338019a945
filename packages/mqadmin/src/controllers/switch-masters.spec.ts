import { confirm } from '../cli/confirmation';
import type { Context } from '../cli/subcommand';
import { switchMasters } from './switch-masters';

function preview(obstacles: string[]) {
  const switches = [{ brokerName: 'broker-a', from: { address: 'one:10911' }, to: { address: 'two:10911' } }];
  const context = {
    admin: { planSwitches: async () => ({ switches, obstacles }) },
    confirmAction: (...what: string[]) => confirm(what, { dryRun: true, yes: false }),
    printNote() {},
  };
  const options = { controllerAddress: undefined, machine: 'one', zone: undefined, spread: false };
  return switchMasters.run(context as unknown as Context, options);
}

it('fails a dry run if another master has nowhere to go', async () => {
  await expect(preview([])).rejects.toMatchObject({ code: 'DRY_RUN' });
  expect(await preview(['broker-b has no live in-sync replica elsewhere'])).toMatchObject({
    lines: ['would switch broker-a from one:10911 to two:10911'],
    failed: true,
  });
});
