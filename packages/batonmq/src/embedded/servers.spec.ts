import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { delayLevels } from '@batonmq/broker';
import { Producer } from '@batonmq/client';
import { silentLog } from '@batonmq/host';
import { startBroker } from './servers';

const directory = mkdtempSync(join(tmpdir(), 'embedded-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

it('resolves once the broker is registered with the name server', async () => {
  const info = jest.fn();
  const broker = await startBroker({ directory, port: 0, log: { ...silentLog, info } });
  const messages = info.mock.calls.map(([, message]) => message);
  await broker.stop();
  expect(messages).toContain('broker registered');
});

it('runs the chosen capabilities and the hooks, and reports its role', async () => {
  const onRoleChange = jest.fn();
  await using broker = await startBroker({
    directory,
    port: 0,
    log: silentLog,
    onRoleChange,
    standardCapabilities: [delayLevels],
    sendHooks: [{ name: 'closed', sendMessageBefore: () => ({ reject: 'not today' }) }],
  });
  await using producer = new Producer({ nameServers: broker.nameServers, log: silentLog });
  const message = { topic: 'orders', body: 'a book' };
  await expect(producer.send({ ...message, delayMs: 3_600_000 })).rejects.toThrow('capability "timers"');
  await expect(producer.send(message)).rejects.toThrow('rejected by the hook "closed": not today');
  expect(onRoleChange.mock.calls).toEqual([[expect.objectContaining({ role: 'master', brokerId: 0 })]]);
});

it.each(['0.0.0.0', '::'])('does not advertise the wildcard address %s', (address) =>
  expect(startBroker({ directory, port: 0, address }).then((broker) => broker.stop())).rejects.toMatchObject({
    code: 'BAD_OPTION',
    message: expect.stringContaining('bindAddress'),
  }),
);
