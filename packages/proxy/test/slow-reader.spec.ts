import { nodeHost, silentLog } from '@batonmq/host';
import type { TelemetryChannel } from '../src/clients/sessions';
import { AdmissionControl } from '../src/grpc/admission-control';
import { telemetry } from '../src/grpc/handlers';
import { FakeCall } from './fake-transport';

describe('a telemetry stream', () => {
  it('is closed if the client does not read it', async () => {
    const stream: FakeCall = new FakeCall(Infinity, () => (stream.unsent += 1));
    const gate = new AdmissionControl(nodeHost(silentLog), undefined, 1);
    const { send } = await new Promise<TelemetryChannel>((resolve) => {
      const method = telemetry(gate, { take: async (_command, _call, given) => resolve(given) });
      if (method.requestStream) void method.open(stream).then((receive) => receive(Buffer.alloc(0)));
    });
    let sent = 0;
    while (send({ settings: {} }) && sent < 1000) sent += 1;
    expect(sent).toBe(64);
    expect(stream.wasReset).toBe(true);
  });
});
