import { Producer } from '@batonmq/client';
import { Scene } from './scene';

jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => Scene.operator }));

const KEYS = 100;

it.each(['exportMessages', 'printMsg'])(
  '%s has each key of a topic that is compacted while it runs',
  async (command) => {
    const scene = new Scene({
      compactionScheduleInternal: '3000',
      compactionMappedFileSize: '16000',
      compactionCqMappedFileSize: '1000',
    });
    await scene.startCluster();
    await scene.must('updateTopic -b {a} -t prices -r 1 -w 1 -a +cleanup.policy=COMPACTION');
    const producer = new Producer(scene.optionsOf('shop'));
    const sendRounds = async (rounds: number): Promise<void> => {
      for (let index = 0; index < rounds * KEYS; index++) {
        const keys = `key-${index % KEYS}`;
        await producer.send({ topic: 'prices', keys, body: keys.padEnd(300) });
      }
    };
    await scene.finish(sendRounds(1));

    await scene.must('updateQuota -c DefaultCluster -u admin --readBytes 1000');
    const { code, text, isHit } = await scene.runWith(`${command} -t prices`, 1000, () => void sendRounds(2));
    scene.stop();
    expect([isHit, code, new Set(text.match(/key-\d+/g)).size]).toEqual([true, 0, KEYS]);
  },
);
