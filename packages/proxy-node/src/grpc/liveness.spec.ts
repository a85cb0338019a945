import { VirtualTime } from '@batonmq/simulator';
import { Liveness, TrackedResponse } from './liveness';

const TIMEOUT_MS = 20_000;
const HOUR_MS = 3_600_000;

/** A connection whose pings are answered when the test says so. */
function connect() {
  const time = new VirtualTime();
  const unanswered: ((error: null) => void)[] = [];
  const ping = jest.fn((onAnswer: (error: null) => void) => unanswered.push(onAnswer) > 0);
  const liveness = new Liveness(time.host, { destroyed: false, ping: ping as never });

  const respond = (): TrackedResponse => {
    const response = new TrackedResponse(liveness, time.host.clock.monotonicMs() + TIMEOUT_MS);
    response.onStreamClosed(false);
    return response;
  };
  const answer = (): void => unanswered.shift()?.(null);
  return { time, ping, liveness, respond, answer };
}

describe('a response that has left the server', () => {
  it('is never in doubt if the client has confirmed it before the deadline', async () => {
    const { time, respond, answer } = connect();
    const response = respond();

    await time.pass(TIMEOUT_MS - 1000);
    expect(response.mayBeLost).toBe(false);
    answer();
    await time.pass(HOUR_MS);

    expect(response.mayBeLost).toBe(false);
  });

  it('is in doubt once a stall has ended after the deadline, but not while a handler may be blocking', async () => {
    const { time, respond, answer } = connect();
    const response = respond();

    await time.pass(TIMEOUT_MS + 1000);
    expect(response.mayBeLost).toBe(false);
    answer();

    expect(response.mayBeLost).toBe(true);
  });

  it('is not confirmed by a ping that was sent before it', async () => {
    const { time, respond, answer } = connect();
    const responses = [respond(), respond()];

    answer();
    await time.pass(TIMEOUT_MS + 1000);
    answer();

    expect(responses.map(({ mayBeLost }) => mayBeLost)).toEqual([false, true]);
  });
});

it('one ping confirms many responses, and a closed connection leaves no timer', async () => {
  const { time, ping, liveness, respond, answer } = connect();
  const responses = Array.from({ length: 1000 }, respond);

  answer();
  await time.pass(1000);
  answer();
  await time.pass(HOUR_MS);
  expect(responses.filter(({ mayBeLost }) => mayBeLost)).toEqual([]);
  expect(ping).toHaveBeenCalledTimes(2);

  respond();
  answer();
  liveness.close();
  expect(time.pendingTimers()).toBe(0);
});
