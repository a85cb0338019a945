import { brokerConfig, readConfig, remotingServerConfig, schema } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { defineRequest } from '@batonmq/protocol';
import { Broker } from './broker';
import { delayLevels } from './capabilities/delay/delay-levels';
import { pop } from './capabilities/pop/pop';
import { recall } from './capabilities/recall/recall-messages';
import { capabilities } from './capabilities/standard-list';
import { timers } from './capabilities/timer/timers';
import { capability, type Capability } from './capability';
import type { CapabilityContext } from './capability-context';

const { values } = readConfig([brokerConfig, remotingServerConfig], new Map(), 'test');
const codesWith = (list: readonly Capability[]): number[] =>
  [...new Broker(nodeHost(silentLog), values, [...new Set([delayLevels, ...list])]).core.requests.codes()].sort();

it('the standard capabilities declare exactly the requests that they handle', () => {
  const declared = capabilities
    .filter((one) => one !== delayLevels)
    .flatMap(({ requests = [] }) => requests.map(({ code }) => code));
  expect(codesWith(capabilities)).toEqual([...codesWith([]), ...declared].sort());
});

it.each([
  ['pop', pop],
  ['recall', recall],
])('%s does not start without timers', (name, one) => {
  expect(() => codesWith([one])).toThrow(`capability "${name}" requires "timers"`);
  expect(() => codesWith([timers, one])).not.toThrow();
});

it('a request must be both declared and handled', () => {
  const keys = schema('ping', {});
  const Ping = defineRequest({
    code: 9001,
    name: 'PING',
    servedBy: 'master',
    retry: 'idempotent',
    permissions: 'authenticated',
  });
  const undeclared = capability(keys, ({ requests }) => requests.handle(Ping, ({ reply }) => reply({})));
  expect(() => codesWith([undeclared])).toThrow('handles request 9001 without declaring it');
  expect(() => codesWith([capability({ keys, requests: [Ping] }, () => {})])).toThrow(
    'declares PING but has no handler',
  );
});

it('a capability is handed its context, without the rest of the core', () => {
  const build = jest.fn<void, [CapabilityContext]>();
  const { core } = new Broker(nodeHost(silentLog), values, [delayLevels, capability(schema('probe', {}), build)]);
  const [context] = build.mock.calls[0]!;
  expect(context.topics).toBe(core.topics);
  for (const name of ['tables', 'registration', 'acks', 'stop']) {
    expect([name in core, name in context]).toEqual([true, false]);
  }
});
