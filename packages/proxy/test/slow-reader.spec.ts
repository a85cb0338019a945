import { nodeHost, silentLog } from '@batonmq/host';
import type { TelemetryChannel } from '../src/clients/sessions';
import { AdmissionControl } from '../src/grpc/admission-control';
import { telemetry } from '../src/grpc/handlers';
import { FakeCall } from './fake-transport';

describe('a telemetry stream', () => {
  it('takes a burst of commands, and is closed once the client has stopped reading', async () => {
    const stream: FakeCall = new FakeCall(Infinity, () => {
      stream.unsentBytes += 300;
    });
    let nowMs = 0;
    const clock = { monotonicMs: () => nowMs, wallMs: () => 0 };
    const gate = new AdmissionControl({ ...nodeHost(silentLog), clock }, undefined, 'ordinary');
    const { send } = await new Promise<TelemetryChannel>((resolve) => {
      const method = telemetry(gate, { take: async (_command, _call, given) => resolve(given) });
      if (method.requestStream) void method.open(stream).then((receive) => receive(Buffer.alloc(0)));
    });
    let sent = 0;
    while (send({ settings: {} }) && sent < 1000) sent += 1;
    expect(sent).toBe(1000);
    nowMs += 11_000;
    stream.unsentBytes -= 1;
    expect(send({ settings: {} })).toBe(true);
    nowMs += 11_000;
    expect(send({ settings: {} })).toBe(false);
    expect(stream.wasReset).toBe(true);
  });
});
