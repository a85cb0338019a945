import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { startBroker } from 'batonmq';
import { Producer } from '@batonmq/client';
import { withTemporaryDirectory } from '../../harness/paths';

it("a broker rejects exactly the topic names that this machine's file system cannot store, also after a restart", () =>
  withTemporaryDirectory('topic-names', async (directory) => {
    for (let start = 0; start < 2; start++) {
      const broker = await startBroker({ directory: join(directory, 'broker'), port: 0 });
      const producer = new Producer({ nameServers: broker.nameServers, sendTimeoutMs: 60_000 });
      const send = (topic: string) => producer.send({ topic, body: topic }).then(() => 'stored', String);
      try {
        expect(await send('orders')).toBe('stored');
        expect(await send('Orders')).toMatch(
          existsSync(join(directory, 'BROKER')) ? /differ only in case/ : /^stored$/,
        );
        expect(await send('a|b')).toMatch(process.platform === 'win32' ? /not a valid file name/ : /^stored$/);
      } finally {
        await producer.stop();
        await broker.stop();
      }
    }
  }));
