import { EndTransaction } from './end-transaction';

it.each(['dispatch', 'recovery'])("continues in its user's turn after waiting for %s", async (cause) => {
  const deps = {
    host: { clock: { wallMs: () => 0 } },
    role: { isMaster: false },
    queues: { untilDispatched: () => (cause === 'dispatch' ? Promise.resolve() : undefined) },
    tenants: { holding: (_sender: unknown, work: () => unknown) => work() },
  };
  const service = { leader: cause === 'recovery' ? undefined : {}, whenReady: async () => {} };
  const peer = { inTurn: jest.fn((task: () => void) => task()) };
  const { handle } = new EndTransaction(deps as never, service as never, {} as never);
  await expect(handle({ header: { commitOrRollback: 8 }, peer } as never)).rejects.toThrow(/not master/);
  expect(peer.inTurn).toHaveBeenCalledTimes(1);
});
