import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { RequestStats } from '@batonmq/remoting/internals';
import { SendFailures } from './send-failures';

const { SUCCESS, FLUSH_SLAVE_TIMEOUT: TIMEOUT, SYSTEM_BUSY: BUSY, MESSAGE_ILLEGAL, NO_PERMISSION } = ResponseCode;

it.each<[string, number[][], number]>([
  ['one failure', [[TIMEOUT], [], []], 0],
  ['failures with pauses', [[TIMEOUT], [], [TIMEOUT], []], 2000],
  [
    'half of the sends',
    [
      [TIMEOUT, SUCCESS],
      [TIMEOUT, SUCCESS],
    ],
    1000,
  ],
  ['a recovery', [[TIMEOUT], [TIMEOUT], [SUCCESS]], 0],
  ["the clients' mistakes", [[MESSAGE_ILLEGAL], [NO_PERMISSION], [MESSAGE_ILLEGAL]], 0],
  [
    'flow control',
    [
      [BUSY, BUSY, SUCCESS],
      [BUSY, BUSY, SUCCESS],
    ],
    0,
  ],
  ['a broker that is only busy', [[BUSY], [BUSY]], 1000],
  ['failures of long ago', [[TIMEOUT], [TIMEOUT], ...Array<number[]>(61).fill([])], 0],
])('measures %s', (_, responsesBySecond, failingMs) => {
  const counts = new RequestStats();
  const failures = new SendFailures(counts, () => false);
  for (const [second, codes] of responsesBySecond.entries()) {
    for (const code of codes) counts.record(RequestCode.SEND_MESSAGE_V2, code, 1);
    counts.record(RequestCode.PULL_MESSAGE, SUCCESS, 1);
    failures.sample(second * 1000);
  }
  expect(failures.failingMs).toBe(failingMs);
});

it('does not count the rejections of a quota', () => {
  const counts = new RequestStats();
  const failures = new SendFailures(counts, () => true);
  counts.record(RequestCode.SEND_MESSAGE_V2, BUSY, 1);
  failures.sample(0);
  expect(failures.streak).toBeUndefined();
});
