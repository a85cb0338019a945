import { GrpcStatus } from '@batonmq/proxy';
import { SingleRequestCall } from './single-request-call';

it("ends an expired call in its user's turn", () => {
  const timeShares = { run: jest.fn(), charge: jest.fn() };
  const timers = { after: (_ms: number, task: () => void) => task() };
  const call = new SingleRequestCall({ user: 'tenant' } as never, {} as never, {} as never, {} as never);
  const end = jest.spyOn(call, 'end').mockImplementation();
  call.expireAfter({ timers, network: { timeShares } } as never, 1);
  const [owner, task] = timeShares.run.mock.calls[0];
  expect([owner, end.mock.calls]).toEqual(['tenant', []]);
  task();
  expect(end).toHaveBeenCalledWith(GrpcStatus.DEADLINE_EXCEEDED, expect.any(String));
});
