import { nodeHost, silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import type { Call } from '../call';
import { Sessions } from './sessions';

it('charges for an undeclared topic once, without measuring the settings again', () => {
  const memory = new Pool(silentLimits(), 'memory.state', 1 << 20);
  const sessions = new Sessions(nodeHost(silentLog), 1000, memory);
  const get = jest.fn();
  const settings = Object.defineProperty({}, 'publishing', { get, enumerable: true });
  sessions.register({ clientId: 'c' } as Call, { settings, topics: [] } as never);
  const before = memory.used;
  for (const topic of 'aab') sessions.addProducerTopic('c', topic);
  expect(sessions.of('c')?.topics).toEqual(['a', 'b']);
  expect(memory.used).toBeGreaterThan(before);
  expect(get).toHaveBeenCalledTimes(1);
});
