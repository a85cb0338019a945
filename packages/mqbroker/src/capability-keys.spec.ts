import { nodeHost, silentLog } from '@batonmq/host';
import { program } from './program';

const mockSeen: number[] = [];

jest.mock('@batonmq/broker', () => {
  const broker = jest.requireActual<typeof import('@batonmq/broker')>('@batonmq/broker');
  const { int, schema } = jest.requireActual<typeof import('@batonmq/config')>('@batonmq/config');
  const keys = schema('extra', { extraCount: int(1, { doc: 'a key of a custom capability' }) });
  const extra = broker.capability(keys, (_core, { extraCount }) => void mockSeen.push(extraCount));
  return { ...broker, capabilities: [broker.delayLevels, extra] };
});

it('reads the keys of every listed capability', () => {
  const host = nodeHost(silentLog);
  void program.compose(host, { map: new Map([['extraCount', '7']]), source: 'test', machine: host.machine });
  expect(mockSeen).toEqual([7]);
  expect(program.schemas.some(({ keys }) => 'extraCount' in keys)).toBe(true);
});
