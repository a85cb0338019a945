import { nodeHost, silentLog } from '@batonmq/host';
import { LiveConfig } from './live-config';
import { defaultsOf, readConfig } from './read-config';
import { brokerConfig } from './schemas';

it.each([
  ['diskSpaceWarningLevelRatio', 99, 99],
  ['diskSpaceCleanForciblyRatio', 98, 98],
  ['diskSpaceWarningLevelRatio', 0, 35],
  ['diskSpaceCleanForciblyRatio', 0, 30],
  ['diskMaxUsedSpaceRatio', 99, 95],
  ['registerNameServerPeriod', 1000, 10_000],
  ['registerNameServerPeriod', 60_000, 60_000],
] as const)('%s=%i is read as %i, with a warning if that differs', (key, given, used) => {
  const { values, warnings } = readConfig(brokerConfig, new Map([[key, String(given)]]), 'broker.conf');
  expect(values[key]).toBe(used);
  expect(warnings).toEqual(given === used ? [] : [expect.stringContaining(`${given} is read as ${used}`)]);
});

it('tells the operator that an updated value is clamped', async () => {
  const options = { schemas: [brokerConfig], values: defaultsOf(brokerConfig), file: undefined, blackList: [] };
  const config = new LiveConfig(nodeHost(silentLog), options);
  expect((await config.update('diskMaxUsedSpaceRatio=99')).remark).toContain('diskMaxUsedSpaceRatio: 99 is read as 95');
});
