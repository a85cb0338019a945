import { ClientError } from '@batonmq/admin';
import { Standing } from './standing';

const answers = {
  cluster: async () => 'cluster',
  own: async () => 'own',
  denied: () => Promise.reject(new ClientError('REQUEST_FAILED', 'denied', { responseCode: 16 })),
  starting: () => Promise.reject(new ClientError('REQUEST_FAILED', 'no users yet', { responseCode: 14 })),
  down: () => Promise.reject(new Error('refused')),
};

it.each([
  [['own', 'own'], 'own', false],
  [['denied', 'cluster'], 'cluster', false],
  [['down', 'starting'], 'own', false],
  [['denied', 'denied'], 'own', true],
  [['denied', 'down'], 'own', true],
] as const)('with brokers that answer %j, the scope is %s, and revoked is %s', async (kinds, scope, isRevoked) => {
  const brokers = kinds.map((_, at) => ({ address: String(at) }));
  const scopeAt = jest.fn((_: string) => answers.own());
  const sources = jest.fn(async () => ({ brokers }));
  const onRevoked = jest.fn();
  const standing = new Standing({ views: { sources }, rights: { scopeAt } } as never, onRevoked);
  await standing.check();

  // The name servers no longer answer this user.
  sources.mockImplementation(answers.denied);
  scopeAt.mockImplementation((address) => answers[kinds[Number(address)]!]());
  await standing.check();
  expect([standing.scope, onRevoked.mock.calls.length > 0]).toEqual([scope, isRevoked]);
});
