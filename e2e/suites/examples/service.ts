// The examples of "Node.js in production" in docs/applications/send-and-consume.md.
// client-guide.e2e.ts runs them.
import { createServer } from 'node:http';
import { Consumer, Producer } from '@batonmq/client';
import * as telemetry from '@opentelemetry/api';

export async function startService(
  nameServers: string,
  printerUrl: string,
  probePort: number,
) {
  const producer = new Producer({ nameServers, telemetry });
  const invoices = new Consumer(
    {
      nameServers,
      group: 'invoices',
      topic: 'orders',
      handlerTimeoutMs: 60_000,
      maxBufferedBytes: 32 * 1024 * 1024,
      telemetry,
    },
    async ({ body }, { signal }) => {
      const request = { method: 'POST', body: String(body), signal };
      const response = await fetch(printerUrl, request);
      if (!response.ok) throw new Error(`status ${response.status}`);
      const invoice = { topic: 'invoices', body: await response.text() };
      await producer.send(invoice, { signal });
    },
  );
  await invoices.start();

  const probe = createServer((_, response) => {
    void invoices.status().then((status) => {
      response.statusCode = status.ready ? 200 : 503;
      response.end(JSON.stringify(status));
    });
  }).listen(probePort);

  async function shutDown(): Promise<void> {
    // Consumers first, because their running handlers still send.
    await invoices.stop();
    await producer.stop();
    probe.close();
  }
  process.once('SIGTERM', () => void shutDown());
  process.once('SIGINT', () => void shutDown());

  return probe;
}
