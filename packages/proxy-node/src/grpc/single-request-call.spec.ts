import { EventEmitter } from 'node:events';
import { GrpcStatus } from '@batonmq/proxy';
import { SingleRequestCall } from './single-request-call';

it("ends an expired call in its user's turn", () => {
  const timeShares = { run: jest.fn(), charge: jest.fn() };
  const timers = { after: (_ms: number, task: () => void) => task() };
  const call = new SingleRequestCall({ user: 'tenant' } as never, {} as never, {} as never);
  const end = jest.spyOn(call, 'end').mockImplementation();
  call.expireAfter({ timers, network: { timeShares } } as never, 1);
  const [owner, task] = timeShares.run.mock.calls[0];
  expect([owner, end.mock.calls]).toEqual(['tenant', []]);
  task();
  expect(end).toHaveBeenCalledWith(GrpcStatus.DEADLINE_EXCEEDED, expect.any(String));
});

it('lets go of a call that closes before that turn', () => {
  const timeShares = { run: jest.fn(), charge: jest.fn() };
  const timers = {
    after: (_ms: number, task: () => void) => {
      task();
      return jest.fn();
    },
  };
  const owner = { charge: jest.fn(), callClosed: jest.fn() };
  const stream = new EventEmitter();
  const call = new SingleRequestCall(owner as never, { stream } as never, {} as never);
  const end = jest.spyOn(call, 'end').mockImplementation();
  call.expireAfter({ timers, network: { timeShares } } as never, 1);
  call.start();
  stream.emit('close');
  timeShares.run.mock.calls[0][1]();
  expect(end).not.toHaveBeenCalled();
});
