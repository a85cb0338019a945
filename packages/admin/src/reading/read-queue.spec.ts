import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { pullsOf } from './read-queue';

const { SUCCESS, PULL_NOT_FOUND, PULL_RETRY_IMMEDIATELY, PULL_OFFSET_MOVED } = ResponseCode;
type Answer = readonly [code: number, next: number, maxOffset: number, minOffset?: number];

/** Reads the offsets 0 to 4. The last answer is repeated, and each wait takes a second. */
function read(answers: readonly Answer[], hasMaster = true, onExpired?: (error: Error) => void) {
  let nowMs = 0;
  let count = 0;
  const after = (_: number, task: () => void) => {
    nowMs += 1000;
    task();
    return () => {};
  };
  const pull = async () => {
    const [code, next, max, min = 0] = answers[Math.min(count++, answers.length - 1)]!;
    const extFields = {
      suggestWhichBrokerId: '0',
      nextBeginOffset: `${next}`,
      minOffset: `${min}`,
      maxOffset: `${max}`,
    };
    const body = Buffer.from(code === SUCCESS ? `to ${next}` : '');
    return { code, extFields, body, remark: 'later' } as unknown as RemotingCommand;
  };
  const host = { clock: { monotonicMs: () => nowMs, wallMs: () => nowMs }, timers: { after } };
  const source = { host: host as never, name: 'queue 0', pull, hasMaster: async () => hasMaster, onExpired };
  return Array.fromAsync(pullsOf(source, 0, 4), String);
}

it('waits while a master asks to try again', async () => {
  const waits = Array.from({ length: 100 }, (): Answer => [PULL_RETRY_IMMEDIATELY, 2, 2]);
  expect(await read([[SUCCESS, 2, 4], ...waits, [SUCCESS, 4, 4]])).toEqual(['to 2', 'to 4']);
});

it.each([PULL_NOT_FOUND, PULL_OFFSET_MOVED])('ends where the queue does, with code %d', async (code) => {
  expect(
    await read([
      [SUCCESS, 2, 2],
      [code, 2, 2],
    ]),
  ).toEqual(['to 2']);
});

it.each<[string, Answer, boolean]>([
  ['a master never serves it', [PULL_RETRY_IMMEDIATELY, 2, 2], true],
  ['a slave lacks it', [PULL_RETRY_IMMEDIATELY, 2, 2], false],
  ['a broker finds nothing before its end', [PULL_NOT_FOUND, 2, 4], true],
])('names the queue and the offset if %s', async (_, answer, hasMaster) => {
  await expect(read([[SUCCESS, 2, 4], answer], hasMaster)).rejects.toThrow(/^queue 0 .* offset 2: no message.*later/);
});

it.each<[string, Answer, string[]]>([
  ['a deletion', [PULL_OFFSET_MOVED, 3, 4, 3], ['the offsets 0 to 2 in queue 0 expired before they were read']],
  ['a filter', [PULL_RETRY_IMMEDIATELY, 3, 4, 0], []],
  ['compaction', [SUCCESS, 3, 4, 2], []],
])('tells whether the offsets that %s skips have expired', async (_, answer, expected) => {
  const texts: string[] = [];
  expect(await read([answer, [SUCCESS, 4, 4]], true, ({ message }) => texts.push(message))).toContain('to 4');
  expect(texts).toEqual(expected);
});
