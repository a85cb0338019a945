import { REQUEST_BYTES, clientMemoryOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { StatusError } from '../errors';
import { AdmissionControl } from './admission-control';
import { CallLatencies } from './call-latencies';
import { telemetry, unary } from './handlers';
import { codecOf } from './service';
import type { GrpcMethod } from './transport';

const host = new World({ seed: 1 }).machine('proxy').boot();
const identity = { check: async (accessKey: string) => ({ accessKey, secretKey: '' }) };

it.each([
  ['MESSAGE_PROPERTY_CONFLICT_WITH_TYPE', 1],
  ['MESSAGE_NOT_FOUND', 0],
] as const)('counts the status %s for doctor %i times, with its topic', async (code, times) => {
  const counted = jest.spyOn(host.diagnostics.rejections, 'add').mockClear();
  const admission = new AdmissionControl(host, undefined, 'ordinary');
  const reject = () => Promise.reject(new StatusError(code, 'no'));
  const method = unary('SendMessage', admission, reject, new CallLatencies(host.clock));
  const request = codecOf('SendMessageRequest').encode({ messages: [{ topic: { name: 'orders' } }] });
  await (method as GrpcMethod & { requestStream: false }).respond({ header: () => 'id' } as never, request);
  expect(counted.mock.calls).toEqual(Array(times).fill([{ request: 'SendMessage', code, topic: 'orders' }, false]));
});

it('works on a unary call for at most a minute', async () => {
  const nowMs = host.clock.monotonicMs();
  const deadlines: number[] = [];
  const method = unary(
    'AckMessage',
    new AdmissionControl(host, identity, 'ordinary'),
    async (_, call) => {
      deadlines.push(call.deadlineMs);
      return {};
    },
    new CallLatencies(host.clock),
  ) as GrpcMethod & { requestStream: false };
  for (const ms of [3000, 1e12]) {
    await method.respond({ header: () => 'user', deadlineMs: nowMs + ms } as never, Buffer.alloc(0));
  }
  expect(deadlines).toEqual([nowMs + 3000, nowMs + 60_000]);
});

it("limits a user's running telemetry commands, also those of cancelled streams", async () => {
  const taken: string[] = [];
  clientMemoryOf(host).requests.capacity = 3.9 * REQUEST_BYTES;
  const method = telemetry(new AdmissionControl(host, identity, 'ordinary'), {
    take: (_, call) => new Promise(() => taken.push(call.clientId)),
  }) as GrpcMethod & { requestStream: true };
  for (const user of 'aaaab') {
    const stream = { header: () => user, cancelled: false };
    void (await method.open(stream as never))(Buffer.alloc(0));
    stream.cancelled = true;
  }
  expect(taken.join('')).toBe('aab');
});
