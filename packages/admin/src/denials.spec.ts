import { ClientError } from '@batonmq/cluster-client';
import { Denials } from './denials';

const denied = () => Promise.reject(new ClientError('REQUEST_FAILED', 'denied', { responseCode: 16 }));

it('repeats a denied question only after ten minutes, or when the narrower one has no answer', async () => {
  let nowMs = 0;
  const denials = new Denials({ monotonicMs: () => nowMs, wallMs: () => 0 });
  const wide = jest.fn<Promise<string>, []>(denied);
  const ask = (narrow: string | undefined) => denials.orNarrower('topics', wide, async () => narrow);
  expect([await ask('own'), await ask('own'), wide.mock.calls.length]).toEqual(['own', 'own', 1]);
  await expect(ask(undefined)).rejects.toThrow('denied');

  wide.mockResolvedValue('all');
  nowMs = 600_000;
  expect(await ask('own')).toBe('all');
});

it('does not hide another failure', () =>
  expect(
    new Denials({ monotonicMs: () => 0, wallMs: () => 0 }).orNarrower(
      'topics',
      () => Promise.reject(new Error('timeout')),
      async () => 'own',
    ),
  ).rejects.toThrow('timeout'));
