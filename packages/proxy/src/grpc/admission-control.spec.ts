import { nodeHost, silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import type { Call } from '../call';
import { statusOf } from '../errors';
import { Code } from '../proto/messaging.gen';
import { AdmissionControl } from './admission-control';
import { codecOf, readerOf } from './service';
import type { GrpcCall } from './transport';

it('gives no place to calls that wait for their authentication, and reports the user of the others', async () => {
  const check = (accessKey: string) =>
    accessKey === 'known' ? Promise.resolve({ accessKey, secretKey: '' }) : new Promise<never>(() => {});
  const admission = new AdmissionControl(nodeHost(silentLog), { check }, 'ordinary');
  const authenticated = jest.fn();
  const start = async (user: string): Promise<Call> =>
    admission.admit({ header: () => user, authenticated } as unknown as GrpcCall);

  for (let count = 0; count < 3; count++) void start('unknown');
  expect((await start('known')).credentials?.accessKey).toBe('known');
  expect(authenticated.mock.calls).toEqual([['known']]);
});

it('rejects a long client id', () => {
  const call = { header: () => 'x'.repeat(513) } as unknown as GrpcCall;
  const admission = new AdmissionControl(nodeHost(silentLog), undefined, 'ordinary');
  expect(() => admission.admit(call)).toThrow(expect.objectContaining({ code: 'BAD_REQUEST' }));
});

it('limits the decoded requests of a user until their handlers return', async () => {
  const admission = new AdmissionControl(
    { ...nodeHost(silentLog), limits: silentLimits(1 << 30) },
    undefined,
    'ordinary',
  );
  const send = (accessKey: string, count: number) => {
    const encoded = codecOf('SendMessageRequest').encode({
      messages: Array(count).fill({ userProperties: { 1023: 'a' } }),
    });
    const caller = { credentials: { accessKey } } as Call;
    return admission
      .decode(caller, readerOf('SendMessage'), encoded, async () => 'served')
      .catch((error: unknown) => statusOf(error).code);
  };
  const greedy = Array.from({ length: 20 }, () => send('greedy', 1024));
  const outcomes = await Promise.all([...greedy, send('other', 1024)]);
  expect(outcomes.slice(19)).toEqual([Code.TOO_MANY_REQUESTS, 'served']);
  expect(await send('greedy', 1024)).toBe('served');
});
