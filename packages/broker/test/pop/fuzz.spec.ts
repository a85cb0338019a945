import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { decodeAck, encodeAck } from '../../src/capabilities/pop/records/ack';
import { decodeCheckPoint, encodeCheckPoint } from '../../src/capabilities/pop/records/check-point';

const effort = fuzzEffort(process, 2000);
const point = {
  topic: 'orders',
  group: 'billing',
  brokerName: 'broker-a',
  queueId: 1,
  startOffset: 7,
  offsets: [7, 9],
  popTime: 1_700_000_000_000,
  invisibleTime: 30_000,
  rePutTimes: 1,
};

jest.setTimeout(24 * 3600_000);

it.each([
  ['checkpoints', decodeCheckPoint, encodeCheckPoint(point)],
  ['acks', decodeAck, encodeAck(point)],
])('malformed %s are ignored or have valid offsets', (_name, decode, sample) => {
  let decoded = 0;
  fuzz({ ...effort, samples: [sample], expectedErrorCodes: [] }, (bytes) => {
    const offsets = decode(bytes)?.offsets;
    if (offsets !== undefined) decoded += 1;
    if (offsets?.some((offset) => !(offset >= 0))) throw new Error(`offsets ${offsets.join()}`);
  });
  expect(decoded).toBeGreaterThan(effort.inputs / 100);
});
