import { retainedEntries } from '@batonmq/simulator/internals';
import { VirtualTime } from '@batonmq/simulator';
import { Outcome } from '../test/outcome';
import { TERM, configEntry, configuration, entry } from '../test/samples';
import { MembershipChanges } from './membership-changes';

const TIMEOUT_MS = 100;

it('does not complete a change with an earlier configuration that is applied late', () => {
  const index = 5;
  const changes = new MembershipChanges(new VirtualTime().host);
  const change = new Outcome();
  changes.add(TIMEOUT_MS, change.resolve, change.reject);
  changes.accepted(index, TERM, index - 1);

  changes.applied(configEntry(configuration(index - 1, ['n1'])));
  expect(change.state).toBe('pending');

  changes.applied(configEntry(configuration(index, ['n1', 'n2'])));
  expect(change.state).toBe('resolved');
});

it.each<[string, (changes: MembershipChanges) => void]>([
  ['applied', (changes) => changes.applied(configEntry(configuration(1, ['n1'])))],
  ["replaced by another leader's entry", (changes) => changes.applied(entry(1, TERM + 1))],
  ['covered by a snapshot', (changes) => changes.skipped(1)],
])('keeps nothing of a change that is %s', (_how, end) => {
  const time = new VirtualTime();
  const { host } = time;
  const changes = new MembershipChanges(host);
  changes.add(TIMEOUT_MS, jest.fn(), jest.fn());
  changes.accepted(1, TERM, 0);

  end(changes);

  expect(retainedEntries(changes, host)).toBe(0);
});
