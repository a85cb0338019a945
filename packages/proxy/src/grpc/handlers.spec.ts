import { REQUEST_BYTES, clientMemoryOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { AdmissionControl } from './admission-control';
import { CallLatencies } from './call-latencies';
import { telemetry, unary } from './handlers';
import type { GrpcMethod } from './transport';

const host = new World({ seed: 1 }).machine('proxy').boot();
const identity = { check: async (accessKey: string) => ({ accessKey, secretKey: '' }) };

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
