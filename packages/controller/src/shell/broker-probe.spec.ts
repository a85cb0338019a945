import { CLUSTER, NAME, addressOf } from '../../test/group-states';
import { TestShell } from '../../test/test-shell';

it('concurrent probes share one request, and a later probe sends its own', async () => {
  const shell = new TestShell();
  const requests = shell.run(1);
  const inspect = () => shell.probe.inspect(addressOf(1), 1);

  await Promise.all([inspect(), inspect()]);
  expect(requests).toHaveBeenCalledTimes(1);

  await inspect();
  expect(requests).toHaveBeenCalledTimes(2);
});

it.each([
  ['a slave', 'running', {}],
  ['a broker that reports no name', 'running', { brokerName: '' }],
  ['a Java master, which reports no id,', 'master', { brokerId: 0, brokerControllerId: undefined }],
  ['another Java slave', 'absent', { brokerId: 2, brokerControllerId: undefined }],
  ['another replica as master', 'absent', { brokerId: 0, brokerControllerId: 2 }],
  ['a broker of another group', 'absent', { brokerName: 'other' }],
])('with %s at its address, a broker is %s', async (_who, status, fields) => {
  const shell = new TestShell();
  shell.run(1, {}, fields);

  expect(await shell.probe.statusOf(addressOf(1), NAME, 1)).toBe(status);
});

it.each([
  [[], -1],
  [[1, 3, 7], 7],
])('a log with the epochs %j is in epoch %i', async (epochs, epoch) => {
  const shell = new TestShell();
  shell.run(1, {}, { epochList: epochs.map((one) => ({ epoch: one, startOffset: 0, endOffset: 0 })) });

  expect(await shell.probe.inspect(addressOf(1), 1)).toMatchObject({ clusterName: CLUSTER, epoch });
});
