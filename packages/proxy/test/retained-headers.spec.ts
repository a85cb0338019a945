import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { nodeHost, silentLog } from '@batonmq/host';
import type { TelemetryChannel } from '../src/clients/sessions';
import { AdmissionControl } from '../src/grpc/admission-control';
import { Caller } from '../src/grpc/caller';
import { telemetry } from '../src/grpc/handlers';
import { FakeCall } from './fake-transport';

const host = nodeHost(silentLog);

it('does not keep a closed stream in memory for its session', async () => {
  const channels: TelemetryChannel[] = [];
  const method = telemetry(new AdmissionControl(host, undefined, 'ordinary'), {
    take: async (_command, _call, channel) => void channels.push(channel),
  });
  const serve = async (stream = new FakeCall(Infinity, jest.fn())): Promise<WeakRef<object>> => {
    if (method.requestStream) await (await method.open(stream))(Buffer.alloc(0));
    stream.end();
    return new WeakRef(stream);
  };
  const closed = await serve();
  await setImmediate();
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  expect([closed.deref(), channels[0]?.send({})]).toEqual([undefined, false]);
});

it('counts the padding of a client id', () => {
  const call = Object.assign(new FakeCall(Infinity, () => {}), { header: () => 'c'.padEnd(60_000, '\u00a0') });
  expect(() => new Caller(call, host.clock)).toThrow('60000 characters');
});
