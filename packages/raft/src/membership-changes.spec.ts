import { ManualHost } from '../test/manual-host';
import { Outcome } from '../test/outcome';
import { TERM, configEntry, configuration } from '../test/samples';
import { MembershipChanges } from './membership-changes';

const TIMEOUT_MS = 100;

it('does not complete a change with an earlier configuration that is applied late', () => {
  const index = 5;
  const changes = new MembershipChanges(new ManualHost());
  const change = new Outcome();
  changes.add(TIMEOUT_MS, change.resolve, change.reject);
  changes.accepted(index, TERM, index - 1);

  changes.applied(configEntry(configuration(index - 1, ['n1'])));
  expect(change.state).toBe('pending');

  changes.applied(configEntry(configuration(index, ['n1', 'n2'])));
  expect(change.state).toBe('resolved');
});
