import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { World } from '@batonmq/simulator';
import { Mutator, fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { RSocketTransport } from '../src/index';
import { decodeBatch, decodeHello } from '../src/proto/codec';

/** Mutates recorded traffic (data-fuzz/streams.txt: connections and batches in hex). FUZZ sets the number of inputs. */
const recorded = readFileSync(join(__dirname, 'data-fuzz/streams.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => line.split(' ') as [string, string]);
const samplesOf = (kind: string): Buffer[] =>
  recorded.filter(([name]) => name === kind).map(([, hex]) => Buffer.from(hex, 'hex'));
const effort = fuzzEffort(process, 4000);

jest.setTimeout(24 * 3600_000);

it.each([
  ['batches', samplesOf('batch'), decodeBatch],
  // The hello is in the first frame, after two MIME types.
  ['hellos', samplesOf('stream').map((bytes) => bytes.subarray(69, 3 + bytes.readUIntBE(0, 3))), decodeHello],
])('malformed %s are decoded or rejected', (_name, samples, decode) => {
  const accepted = fuzz({ ...effort, samples, expectedErrorCodes: ['PROTOCOL'] }, (bytes) => void decode(bytes));
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});

it('delivers nothing from non-members and keeps serving members', async () => {
  const world = new World({ seed: 1, network: { lossRate: 0 } });
  const peers = ['n0', 'n1', 'n2'].map((id) => ({ id, address: `${world.machine(id).address}:39186` }));
  const heard: string[] = [];
  const [first, second] = peers.map(({ id }) => {
    const transport = new RSocketTransport(world.machine(id).boot(), { listen: { host: '0.0.0.0', port: 39186 } });
    const receiver = { message: (from: string) => void heard.push(`${id} hears ${from}`), unreachable: () => {} };
    void transport.start({ group: 'group1', id, peers }, receiver);
    return transport;
  }) as [RSocketTransport, RSocketTransport];
  const { network } = world.machine('untrusted').boot();
  const mutator = new Mutator(effort.seed ?? 1, samplesOf('stream'));
  const beat = { kind: 'heartbeat', term: 1, commitIndex: 0, round: 1 } as const;
  for (let left = effort.inputs / 20; left > 0; left -= 1) {
    const [host, port] = (peers[left % 2]?.address ?? '').split(':') as [string, string];
    const connecting = network.connect({ host, port: Number(port), timeoutMs: 1000 });
    void connecting.then((connection) => {
      connection.receive({ data: () => {}, close: () => {} });
      connection.write(mutator.next());
    });
    await world.run(50);
    if (left % 20 !== 0) continue;
    heard.length = 0;
    second.send('n0', beat);
    first.send('n1', beat);
    await world.run(5000, () => heard.length >= 2);
    expect(heard.sort()).toEqual(['n0 hears n1', 'n1 hears n0']);
  }
  void first.stop();
  void second.stop();
  await world.run(100);
});
