import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fuzz, fuzzEffort } from '@batonmq/simulator/internals';
import { decodeMessages } from '@batonmq/message';
import { FrameReader, decodeFrame, readJson, type RemotingCommand } from '@batonmq/remoting';
import { standardRequests } from '../src/catalog';
import { decodeBatchAcks, encodeBatchAcks, batchAcksOf } from '../src/pop/batch-ack';
import { parsePopHandle } from '../src/pop/handle';

/**
 * Feeds every decoder mutations of frames recorded from Java and BatonMQ (data/frames.txt: name and hex bytes). Only
 * typed errors are allowed. FUZZ sets the number of inputs, and also fails any input that takes over 50 ms of CPU.
 */
const frames = readFileSync(join(__dirname, '../../remoting/test/data/frames.txt'), 'utf8')
  .trimEnd()
  .split('\n')
  .map((line) => Buffer.from(line.slice(line.lastIndexOf(' ') + 1), 'hex'));
const commands = frames.map((bytes) => decodeFrame(bytes, 0, bytes.length));
const bodies = commands.map(({ body }) => body).filter((body): body is Buffer => body !== undefined);
const halves = [...standardRequests.values()].flatMap((type) => [type, type.response]);
const codecs = halves.map(({ header }) => header);

const effort = fuzzEffort(process, 4000);
const enough = effort.inputs / 100;

const FRAME_ERRORS = ['FRAME_TOO_LARGE', 'FRAME_MALFORMED', 'HEADER_TOO_LARGE', 'HEADER_MALFORMED'];

jest.setTimeout(24 * 3600_000);

describe('malformed input', () => {
  it('split frames, and the headers of all requests', () => {
    const accepted = fuzz(
      { ...effort, samples: frames, expectedErrorCodes: [...FRAME_ERRORS, 'FIELD_MISSING'] },
      (bytes) => {
        const read: RemotingCommand[] = [];
        const reader = new FrameReader();
        const half = bytes.length >> 1;
        reader.push(bytes.subarray(0, half), (command) => void read.push(command));
        reader.push(bytes.subarray(half), (command) => void read.push(command));
        for (const { extFields } of read) codecs[bytes.length % codecs.length]?.decode(extFields);
      },
    );
    expect(accepted).toBeGreaterThan(enough);
  });

  it('headers in a valid frame', () => {
    const accepted = fuzz(
      { ...effort, samples: frames.map((bytes) => bytes.subarray(4)), expectedErrorCodes: FRAME_ERRORS },
      (bytes) => void decodeFrame(Buffer.concat([Buffer.alloc(4), bytes]), 0, bytes.length + 4),
    );
    expect(accepted).toBeGreaterThan(enough);
  });

  it('JSON bodies', () => {
    const accepted = fuzz(
      { ...effort, samples: bodies, expectedErrorCodes: ['BODY_MALFORMED'] },
      (bytes) => void readJson(bytes),
    );
    expect(accepted).toBeGreaterThan(enough);
  });

  it('the bodies of all requests and responses', () => {
    const schemas = halves.filter(({ body }) => !body.opaque);
    let next = 0;
    const accepted = fuzz(
      { ...effort, samples: bodies, expectedErrorCodes: ['BODY_MALFORMED'] },
      (body) => void schemas[next++ % schemas.length]?.body.of({ body }),
    );
    expect(accepted).toBeGreaterThan(enough);
  });

  it('receipt handles and batch acks', () => {
    const handle = '7 1700000000000 30000 1 0 broker-a 3 9';
    fuzz(
      { ...effort, samples: [Buffer.from(handle)], expectedErrorCodes: [] },
      (bytes) => void parsePopHandle(String(bytes)),
    );
    const acks = encodeBatchAcks({ brokerName: 'broker-a', acks: batchAcksOf('orders', 'billing', [handle]) });
    const accepted = fuzz({ ...effort, samples: [acks], expectedErrorCodes: ['BODY_MALFORMED'] }, decodeBatchAcks);
    expect(accepted).toBeGreaterThan(enough);
  });

  it('messages of pull responses', () => {
    fuzz({ ...effort, samples: bodies, expectedErrorCodes: [] }, (bytes) => void decodeMessages(bytes));
  });
});
