import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { Mutator, fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import {
  ClassicPacketReader,
  ClassicReportReader,
  encodeClassicHeader,
  encodeClassicReport,
} from '../src/classic/packets';
import { MasterMessageReader } from '../src/wire/master-message-reader';
import { SlaveMessageReader } from '../src/wire/slave-message-reader';
import { Group } from './world/group';

/** Mutates recorded HA traffic (data/streams.txt: sender and hex bytes). FUZZ=1000000 sets the number of inputs. */
const streams = readFileSync(join(__dirname, 'data/streams.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => line.split(' ') as [string, string]);
const samplesOf = (who: string): Buffer[] =>
  streams.filter(([name]) => name === who).map(([, hex]) => Buffer.from(hex, 'hex'));
const effort = fuzzEffort(process, 4000);

jest.setTimeout(24 * 3600_000);

it.each([
  [
    'slave',
    () => {
      const reader = new SlaveMessageReader({ handshake: () => {}, report: () => {}, proof: () => {} });
      return (bytes: Buffer) => reader.push(bytes);
    },
  ],
  [
    'master',
    () => {
      const reader = new MasterMessageReader({ response: () => {}, packet: () => {}, body: () => {} });
      return (bytes: Buffer) => reader.push(bytes);
    },
  ],
])("a %s's malformed bytes are decoded or rejected under any fragmentation", (who, newReader) => {
  const accepted = fuzz({ ...effort, samples: samplesOf(who), expectedErrorCodes: ['HA_PROTOCOL'] }, (bytes) => {
    const push = newReader();
    const half = bytes.length >> 1;
    push(bytes.subarray(0, half));
    push(bytes.subarray(half));
  });
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});

it.each([
  ['slave', () => new ClassicReportReader(), [encodeClassicReport(0), encodeClassicReport(4096)]],
  [
    'master',
    () => new ClassicPacketReader({ packet: () => {}, body: () => {} }),
    [encodeClassicHeader(0, 5), Buffer.from('hello'), encodeClassicHeader(5, 0)],
  ],
])('so are those of a classic %s', (_who, newReader, parts) => {
  const accepted = fuzz(
    { ...effort, samples: [Buffer.concat(parts)], expectedErrorCodes: ['HA_PROTOCOL'] },
    (bytes) => {
      const reader = newReader();
      reader.push(bytes.subarray(0, bytes.length >> 1));
      reader.push(bytes.subarray(bytes.length >> 1));
    },
  );
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});

it('malformed connections receive no log data, count as no ack and block no slave', async () => {
  const group = new Group({ seed: 1 }, 2);
  await group.form();
  const { world, state } = group;
  const { network } = world.machine('untrusted', { address: '10.1.0.66' }).boot();
  const mutator = new Mutator(effort.seed ?? 1, samplesOf('slave'));
  const setEpoch = state.setEpoch;
  let responded = 0;
  for (let left = effort.inputs / 20; left > 0; left -= 1) {
    void network.connect({ host: '10.1.0.1', port: 10912, timeoutMs: 1000 }).then((connection) => {
      connection.receive({
        data: (bytes) => {
          responded = Math.max(responded, bytes.length);
        },
        close: () => {},
      });
      connection.write(mutator.next());
    });
    await world.run(50);
    if (left % 20 !== 0) continue;
    const before = group.acks.length;
    group.sendEverywhere();
    await group.until('an ack', () => group.acks.length > before, 3000);
  }
  expect([state.set, state.setEpoch]).toEqual([[1, 2], setEpoch]);
  // Only the handshake response: log end and epochs.
  expect(responded).toBeLessThanOrEqual(20 + 12);
});
