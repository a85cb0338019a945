import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { MessageReader, frame } from '../src/grpc/framing';

const effort = fuzzEffort(process, 4000);

jest.setTimeout(24 * 3600_000);

it('a malformed gRPC stream is split or rejected, and a length alone allocates nothing', () => {
  const samples = [frame([Buffer.from('first'), Buffer.alloc(0), Buffer.alloc(100, 'x')])];
  const accepted = fuzz({ ...effort, samples, expectedErrorCodes: ['INTERNAL', 'RESOURCE_EXHAUSTED'] }, (bytes) => {
    const reader = new MessageReader(1 << 27);
    const step = 1 + (bytes.length % 13);
    for (let at = 0; at < bytes.length; at += step) reader.read(bytes.subarray(at, at + step), { receive: () => {} });
    if (reader.heldBytes > 4 * bytes.length) throw new Error(`${reader.heldBytes} B are held`);
  });
  expect(accepted).toBeGreaterThan(effort.inputs / 100);
});
