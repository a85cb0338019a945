import { ResponseCode, type RemotingCommand } from '@batonmq/remoting';
import { pullsOf } from './read-queue';

const { SUCCESS, PULL_NOT_FOUND, PULL_RETRY_IMMEDIATELY, PULL_OFFSET_MOVED } = ResponseCode;
type Answer = readonly [code: number, next: number, maxOffset: number];

/** Reads the offsets 0 to 4. The last answer is repeated, and each wait takes a second. */
function read(answers: readonly Answer[], hasMaster = true) {
  let nowMs = 0;
  let count = 0;
  const after = (_: number, task: () => void) => {
    nowMs += 1000;
    task();
    return () => {};
  };
  const pull = async () => {
    const [code, next, max] = answers[Math.min(count++, answers.length - 1)]!;
    const extFields = { suggestWhichBrokerId: '0', nextBeginOffset: `${next}`, minOffset: '0', maxOffset: `${max}` };
    const body = Buffer.from(code === SUCCESS ? `to ${next}` : '');
    return { code, extFields, body, remark: 'later' } as unknown as RemotingCommand;
  };
  const host = { clock: { monotonicMs: () => nowMs, wallMs: () => nowMs }, timers: { after } };
  const source = { host: host as never, name: 'queue 0', pull, hasMaster: async () => hasMaster };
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
