import { standardRequests } from '@batonmq/protocol';
import { RequestCode, ResponseCode, type Response } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { SendWindow } from './send-window';

const SHOP = { user: 'shop' };
const body = Buffer.alloc(4 << 20);
const sendTo = (bname: string) => commandOf({ code: RequestCode.SEND_MESSAGE, header: { bname }, body });

/** A window with `count` sends of 4 MiB in flight to the group `a`. */
function windowWith(count: number) {
  const clock = { nowMs: 0, monotonicMs: () => clock.nowMs };
  const window = new SendWindow(clock, standardRequests);
  const responders: ((response: Response) => void)[] = [];
  const sends = Array.from({ length: count }, () =>
    window.track(sendTo('a'), SHOP, () => new Promise((resolve) => responders.push(resolve))),
  );
  const respond = (code: number) => {
    responders.shift()?.({ code });
    return sends.shift();
  };
  return { clock, window, respond, mustWait: () => window.isOverloaded(sendTo('a'), SHOP) };
}

it('delays sends beyond half of what the group has just stored', async () => {
  const { respond, mustWait } = windowWith(4);
  await respond(ResponseCode.SUCCESS);
  await respond(ResponseCode.SUCCESS);
  expect(mustWait()).toBe(true);
  await respond(ResponseCode.SUCCESS);
  expect(mustWait()).toBe(false);
});

it('delays a small send only briefly for a silent group', () => {
  const { window, clock } = windowWith(7);
  const small = { ...sendTo('a'), body: Buffer.alloc(1024) };
  expect(window.isOverloaded(small, SHOP)).toBe(true);
  clock.nowMs = 200;
  expect(window.isOverloaded(small, SHOP)).toBe(false);
});

it('delays neither other users nor sends to other groups', () => {
  const { window } = windowWith(8);
  expect(window.isOverloaded(sendTo('b'), SHOP)).toBe(false);
  expect(window.isOverloaded(sendTo('a'), { user: 'billing' })).toBe(false);
});

it('delays nothing while the group stores nothing', async () => {
  const { clock, respond, mustWait } = windowWith(10);
  clock.nowMs = 2000;
  await respond(ResponseCode.SYSTEM_ERROR);
  expect(mustWait()).toBe(false);
  await respond(ResponseCode.SUCCESS);
  expect(mustWait()).toBe(true);
});
