import { anyMachine, parseProperties } from '@batonmq/config';
import { nodeHost, silentLog } from '@batonmq/host';
import { gateFor } from './gate';
import type { Program } from './launch';
import { loadProperties } from './read-properties';

const real = nodeHost(silentLog);
const host = { ...real, machine: { ...real.machine, networks: () => [] } };
const NEIGHBOUR = '10.9.8.7:5000';
const broker = (text: string, namesrvAddr?: string) => ({
  map: parseProperties(text),
  source: 'test',
  machine: { ...anyMachine, namesrvAddr },
  servesMessages: true,
});

it('counts the name servers of the environment, unless the key is set', () => {
  expect(gateFor(host, broker('', '10.0.0.1:9876'))?.refusalOf(NEIGHBOUR)).toBeUndefined();
  expect(gateFor(host, broker('namesrvAddr=127.0.0.1:9876', '10.0.0.1:9876'))?.refusalOf(NEIGHBOUR)).toContain(
    'brokerIP1',
  );
});

it('follows a live update of brokerIP1', () => {
  const updated = new Map();
  const gate = gateFor(host, broker(''), () => updated);
  expect(gate?.refusalOf(NEIGHBOUR)).toContain('brokerIP1');
  updated.set('brokerIP1', '10.9.8.1');
  expect(gate?.refusalOf(NEIGHBOUR)).toBeUndefined();
});

it.each([
  ['', '0.0.0.0'],
  ['bindAddress=127.0.0.1', '127.0.0.1'],
])("with the image's environment and the file %j, binds to %s and has no gate", (text, expected) => {
  const files = { readAll: () => Buffer.from(text), stat: () => undefined } as never;
  const write = jest.spyOn(process.stdout, 'write').mockReturnValue(true);
  const program = { schemas: [] } as unknown as Program;
  const { properties } = loadProperties(program, { ...host, files }, 'x.conf', { BATONMQ_BIND_ADDRESS: '0.0.0.0' });
  write.mockRestore();
  expect(properties.map.get('bindAddress')).toBe(expected);
  expect(gateFor(host, properties)).toBeUndefined();
});
