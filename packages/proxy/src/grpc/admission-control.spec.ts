import { codeOf, nodeHost, silentLog } from '@batonmq/host';
import type { Call } from '../call';
import { AdmissionControl } from './admission-control';
import { codecOf, readerOf } from './service';
import type { GrpcCall } from './transport';

it('leaves room for other users, and returns a share when its calls end', async () => {
  const identity = { check: async (accessKey: string) => ({ accessKey, secretKey: '' }) };
  const admission = new AdmissionControl(nodeHost(silentLog), identity, 10);
  const running: Promise<void>[] = [];
  let finish = (): void => {};
  const finished = new Promise<void>((resolve) => (finish = resolve));
  const start = (user: string): Promise<string | undefined> =>
    new Promise((resolve) => {
      const serve = (): Promise<void> => (resolve('admitted'), finished);
      const call = { header: () => user } as unknown as GrpcCall;
      running.push(admission.admit(call, serve).catch((error: unknown) => resolve(codeOf(error))));
    });

  for (let count = 0; count < 5; count++) expect(await start('greedy')).toBe('admitted');
  expect(await start('greedy')).toBe('TOO_MANY_REQUESTS');
  expect(await start('other')).toBe('admitted');
  finish();
  await Promise.all(running);
  expect(await start('greedy')).toBe('admitted');
});

it('gives no place to calls that wait for their authentication, and reports the user of the others', async () => {
  const check = (accessKey: string) =>
    accessKey === 'known' ? Promise.resolve({ accessKey, secretKey: '' }) : new Promise<never>(() => {});
  const admission = new AdmissionControl(nodeHost(silentLog), { check }, 2);
  const authenticated = jest.fn();
  const start = (user: string): Promise<string> =>
    admission.admit({ header: () => user, authenticated } as unknown as GrpcCall, async () => 'served');

  for (let count = 0; count < 3; count++) void start('unknown');
  expect(await start('known')).toBe('served');
  expect(authenticated.mock.calls).toEqual([['known']]);
});

it('rejects a long client id', async () => {
  const call = { header: () => 'x'.repeat(513) } as unknown as GrpcCall;
  const admission = new AdmissionControl(nodeHost(silentLog), undefined, 2);
  expect(await admission.admit(call, async () => 'served').catch(codeOf)).toBe('BAD_REQUEST');
});

it('limits the decoded requests of a user, except small ones, until their handlers return', async () => {
  const admission = new AdmissionControl(nodeHost(silentLog), undefined, 100);
  const send = (accessKey: string, count: number) => {
    const encoded = codecOf('SendMessageRequest').encode({
      messages: Array(count).fill({ userProperties: { 1023: 'a' } }),
    });
    const caller = { credentials: { accessKey } } as Call;
    return admission.decode(caller, readerOf('SendMessage'), encoded, async () => 'served').catch(codeOf);
  };
  const greedy = Array.from({ length: 8 }, () => send('greedy', 1024));
  const outcomes = await Promise.all([...greedy, send('greedy', 1), send('other', 1024)]);
  expect(outcomes.slice(6)).toEqual(['served', 'TOO_MANY_REQUESTS', 'served', 'served']);
  expect(await send('greedy', 1024)).toBe('served');
});
