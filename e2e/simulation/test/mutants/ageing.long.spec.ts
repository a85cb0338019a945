import type { Broker } from '@batonmq/broker';
import { DistantSlots, LogReader } from '@batonmq/broker/internals';
import { TIMER_TOPIC } from '@batonmq/message';
import type { SimulatedCluster } from '@batonmq/testing';
import { runScenario } from '../../src';
import { SWITCH, at, planScript, round, type Script } from '../../src/mutants/script';
import { DAY_MS } from '../../src/scenario/settings';
import { inBrokers, itDetects } from './it-detects';

const FILE_SIZES = { mappedFileSizeCommitLog: '16384', mappedFileSizeConsumeQueue: '1200' };
const EMPTY_REPLICA = at(0, { kind: 'replace-disk', target: 'replica', downMs: 10, promote: true });

const onOldStore = (workloads: string[]): Script => ({
  cluster: { brokerProperties: FILE_SIZES },
  settings: ['old-store'],
  workloads,
  rounds: [round(2500, at(1000, SWITCH))],
});

it('offsets pass 2^31 or 2^32, days go by, and an empty replica takes over', async () => {
  const script = onOldStore(['sends', 'timers', 'transactions', 'pop']);
  const rounds = [...script.rounds, { ...round(1000, EMPTY_REPLICA), skipMs: 2.5 * DAY_MS }];
  let cluster: SimulatedCluster | undefined;
  const plan = planScript({ ...script, settings: ['old-store', 'days', 'retention'], rounds }, 1);
  const { violations } = await runScenario(plan, (created) => {
    cluster = created;
  });
  expect(violations).toEqual([]);

  const { store } = cluster!.master!.service as Broker;
  const offsets = [store.log.minOffset(), ...['sends', TIMER_TOPIC].map((topic) => store.maxOffsetInQueue(topic, 0))];
  for (const offset of offsets) {
    expect(offset).toBeGreaterThan(2 ** 31);
    expect(offset % 2 ** 31).toBeLessThan(2 ** 30);
  }
});

itDetects({
  name: 'a queue offset is cut to 32 bits',
  script: onOldStore(['sends']),
  mutate: inBrokers(({ store }) => {
    const put = store.put.bind(store);
    store.put = (message) => {
      const result = put(message);
      return result.status === 'PUT_OK' ? Object.assign(result, { queueOffset: result.queueOffset | 0 }) : result;
    };
  }),
  detectedBy: /^sends: .* was confirmed at queue offset/,
});

itDetects({
  name: 'a new replica waits for timer messages that have expired',
  script: onOldStore(['sends']),
  mutate: () => {
    jest.spyOn(LogReader.prototype, 'backlog', 'get').mockImplementation(function (this: LogReader) {
      const { store, cursors } = this as unknown as {
        store: Broker['store'];
        cursors: { topic: string; next: number }[];
      };
      return cursors.reduce((sum, { topic, next }) => sum + store.maxOffsetInQueue(topic, 0) - next, 0);
    });
  },
  detectedBy: /the group is complete/,
});

/** During a slip, new long polls have expired on arrival. So few pops meet any one slip, and there are ten. */
const SLIPS = Array.from({ length: 10 }, (_, index) =>
  at(500 * (index + 1), { kind: 'clock', target: 'master', aheadMs: 365 * DAY_MS, ms: 250 }),
);

itDetects({
  name: 'a pop during a slip of the clock holds the log for a year',
  script: {
    cluster: { brokerProperties: { ...FILE_SIZES, keepFilesInNewGroup: 'false' } },
    settings: ['days', 'retention'],
    workloads: ['pop'],
    rounds: [round(5500, ...SLIPS), { ...round(300), skipMs: 3 * DAY_MS }],
  },
  mutate: () => void jest.spyOn(DistantSlots.prototype, 'begin').mockReturnValue(undefined),
  detectedBy: /^expired files are deleted: .* held by .*timer messages/,
});
