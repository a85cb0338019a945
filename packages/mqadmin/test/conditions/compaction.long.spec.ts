import { Producer } from '@batonmq/client';
import { Scene } from './scene';

jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => Scene.operator }));

const KEYS = 100;

/** Reads the topic slowly. @param roundsMeanwhile how often each key is written again during the command */
async function readPrices(line: string, roundsBefore: number, roundsMeanwhile: number, compactionMs = 3000) {
  const scene = new Scene({
    compactionScheduleInternal: String(compactionMs),
    compactionMappedFileSize: '16000',
    compactionCqMappedFileSize: '1000',
  });
  await scene.startCluster();
  await scene.must('updateTopic -b {a} -t prices -r 1 -w 1 -a +cleanup.policy=COMPACTION');
  const producer = new Producer(scene.optionsOf('shop'));
  const sendRounds = async (rounds: number): Promise<void> => {
    for (let index = 0; index < rounds * KEYS; index++) {
      const keys = `key-${index % KEYS}`;
      await producer.send({ topic: 'prices', keys, tags: 'price', body: keys.padEnd(300) });
    }
  };
  await scene.finish(sendRounds(roundsBefore));
  await scene.cluster.world.run(compactionMs + 5000);

  await scene.must('updateQuota -c DefaultCluster -u admin --readBytes 1000');
  const command = `${line} -t prices`.replace('{now}', String(Scene.operator.clock.wallMs()));
  const { code, text, isHit } = await scene.runWith(command, 1000, () => void sendRounds(roundsMeanwhile));
  scene.stop();
  expect(isHit).toBe(true);
  return { code, text, keys: new Set(text.match(/key-\d+/g)).size };
}

describe.each(['exportMessages', 'printMsg'])('%s', (command) => {
  it.each(['', ' -s price'])('has each key of a topic that is compacted while it runs%s', async (options) => {
    expect(await readPrices(command + options, 1, 2)).toMatchObject({ code: 0, keys: KEYS });
  });

  it('fails for a period that is compacted while it runs', async () => {
    const text = expect.stringContaining('queue 0 of prices on broker-a was compacted');
    expect(await readPrices(`${command} -e {now}`, 1, 2)).toMatchObject({ code: 1, text });
  });

  it('has a period that was compacted before, although the topic grows', async () => {
    expect(await readPrices(`${command} -e {now}`, 3, 1, 300_000)).toMatchObject({ code: 0, keys: KEYS });
  });
});
