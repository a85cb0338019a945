// The recipes for jobs and webhooks in docs/applications/send-and-consume.md.
// recipes.e2e.ts runs them.
import {
  LiteConsumer,
  SuspendError,
  Worker,
  json,
  type Producer,
} from '@batonmq/client';

export interface Report {
  readonly id: string;
}

export interface Backend {
  render(report: Report, signal: AbortSignal): Promise<void>;
  webhookUrlOf(tenant: string): string;
}

export async function startReports(
  nameServers: string,
  backend: Pick<Backend, 'render'>,
): Promise<Worker<Report>> {
  const worker = new Worker(
    {
      nameServers,
      group: 'renderer',
      topic: 'reports',
      schema: json<Report>(),
      concurrency: 2,
      handlerTimeoutMs: 3_600_000,
      maxRetries: 3,
    },
    ({ value }, { signal }) => backend.render(value, signal),
  );
  await worker.start();

  return worker;
}

export async function startWebhooks(
  nameServers: string,
  producer: Producer,
  backend: Pick<Backend, 'webhookUrlOf'>,
) {
  async function notify(tenant: string, value: object): Promise<void> {
    await producer.send({ topic: 'webhooks', liteTopic: tenant, value });
  }

  const dispatcher = new LiteConsumer(
    {
      nameServers,
      group: 'dispatcher',
      topic: 'webhooks',
      handlerTimeoutMs: 30_000,
      retryDelayMs: (attempt) => Math.min(500 * 2 ** attempt, 600_000),
    },
    async ({ liteTopic: tenant, body }, { signal }) => {
      const headers = { 'content-type': 'application/json' };
      const init = { method: 'POST', headers, body: String(body), signal };
      const response = await fetch(backend.webhookUrlOf(tenant), init);
      await response.body?.cancel();
      if (response.ok) return;

      // The header has seconds or a date.
      const after = response.headers.get('retry-after') ?? '';
      const waitMs = Number(after) * 1000 || Date.parse(after) - Date.now();
      if (waitMs > 0) throw new SuspendError(Math.min(waitMs, 3_600_000));
      throw new Error(`status ${response.status}`);
    },
  );
  await dispatcher.start();

  return { notify, dispatcher };
}
