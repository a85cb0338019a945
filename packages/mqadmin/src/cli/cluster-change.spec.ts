import { done } from '../output/view';
import { clusterChange } from './cluster-change';
import { brokerOrCluster } from './flags';

const CLUSTER = { clusterName: 'Shop', brokerAddr: undefined };
const BROKER = { clusterName: undefined, brokerAddr: '10.0.0.1:10911' };

it.each([
  ['all groups', CLUSTER, { missed: [] }, false, /^$/],
  ['a missed group', CLUSTER, { missed: ['broker-b'] }, true, /not applied to broker-b/],
  ['unreachable controllers', CLUSTER, { missed: [], problem: 'timeout' }, false, /^warning: .*timeout/],
  ['one broker', BROKER, { missed: ['broker-b'] }, false, /^$/],
])('applies a change and reports its outcome, with %s', async (_name, options, coverage, fails, expectedNotes) => {
  const notes: string[] = [];
  const context = { admin: { coverageOf: async () => coverage }, printNote: (line: string) => notes.push(line) };
  const command = clusterChange({ flags: brokerOrCluster, run: async () => done(['changed']) });
  const { lines, failed = false } = await command.run(context as never, options);
  expect([lines, failed]).toEqual([['changed'], fails]);
  expect(notes.join()).toMatch(expectedNotes);
});
