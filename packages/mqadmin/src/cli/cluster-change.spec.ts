import { done } from '../output/view';
import { clusterChange } from './cluster-change';
import { allEntries } from './command-registry';
import { brokerOrCluster } from './flags';

const CLUSTER = { clusterName: 'Shop', brokerAddr: undefined };
const BROKER = { clusterName: undefined, brokerAddr: '10.0.0.1:10911' };

const adminWith = (coverage: object) => ({
  brokerWait: () => ({
    forCluster: async () => ({ inventory: { kind: 'complete' }, ...coverage }),
    forAddress: async () => {},
  }),
});

it.each([
  ['all groups', CLUSTER, { missed: [] }, false, /^$/],
  ['a missed group', CLUSTER, { missed: ['broker-b'] }, true, /not applied to broker-b/],
  [
    'unreachable controllers',
    CLUSTER,
    { missed: [], inventory: { kind: 'failed', problem: 'timeout' } },
    false,
    /^warning: .*timeout/,
  ],
  ['one broker', BROKER, { missed: ['broker-b'] }, false, /^$/],
])('applies a change and reports its outcome, with %s', async (_name, options, coverage, fails, expectedNotes) => {
  const notes: string[] = [];
  const context = { admin: adminWith(coverage), printNote: (line: string) => notes.push(line) };
  const command = clusterChange({ flags: brokerOrCluster, run: async () => done(['changed']) });
  const { lines, failed = false } = await command.run(context as never, options);
  expect([lines, failed]).toEqual([['changed'], fails]);
  expect(notes.join()).toMatch(expectedNotes);
});

const READERS = /^(get|list|export|query|preview)|(Status|List|Progress|History|RT)$|^(doctor|retention)$/;
/** Their `-c` only says where one replica group is. */
const FOR_ONE_GROUP = ['electMaster', 'cleanBrokerMetadata'];

it('is used by every command that can change a cluster', async () => {
  const changes = allEntries().filter(({ name }) => name.startsWith('update') || !READERS.test(name));
  const silent: string[] = [];
  for (const entry of changes) {
    const command = entry.load();
    const [option] = Object.entries(command.flags).find(([, { definition }]) => definition.includes('--cluster')) ?? [];
    if (option === undefined) continue;
    const printNote = jest.fn();
    const context = { admin: adminWith({ missed: ['broker-b'] }), printNote };
    // The change itself fails, because this client has no other methods.
    await command.run(context as never, { [option]: 'Shop', timestamp: 'now' }).catch(() => {});
    if (!printNote.mock.calls.join().includes('not applied to broker-b')) silent.push(entry.name);
  }
  expect(silent.sort()).toEqual(FOR_ONE_GROUP.toSorted());
}, 120_000);
