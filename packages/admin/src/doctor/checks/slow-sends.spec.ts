import { finding } from '../finding';
import { isAboutHungDisk } from './slow-sends';

it.each([
  ['a:0', 'disk-hung', true],
  ['a:1', 'disk-hung', false],
  ['a:0', 'unreachable', false],
])('judges whether %s with %s explains the slow disk of a:0', (address, reason, isExplained) => {
  const slow = finding('sends-slow-disk', 'latency', { name: 'a', address: 'a:0', ms: 900, seconds: 40, count: 9 });
  const unfit = finding('replica-unfit', 'fitness', { address, name: 'a', reason });
  expect(isAboutHungDisk(slow, [unfit])).toBe(isExplained);
});
