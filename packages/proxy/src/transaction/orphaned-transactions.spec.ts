import { OrphanedTransactions } from './orphaned-transactions';

jest.mock('@batonmq/message', () => ({
  ...jest.requireActual<object>('@batonmq/message'),
  decodeMessages: () => [{ topic: 'Own', properties: new Map([['PGROUP', 'Other']]) }],
}));
jest.mock('../consume/received-message');

it('offers a check to the producers of its topic, whatever group it names', async () => {
  const sessions = { offerToProducers: jest.fn(() => true) };
  const deps = { sessions, client: { addressOf() {} }, clientBodies: { ofOne: async () => ({}) } };
  const header = { bname: 'broker-a', tranStateTableOffset: 0, commitLogOffset: 0 };
  await new OrphanedTransactions(deps as never).take({ header } as never);
  expect(sessions.offerToProducers).toHaveBeenCalledWith('Own', expect.any(Function));
});
