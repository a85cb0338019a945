import { at, kill, round } from '../../src/mutants/script';
import { DAY_MS } from '../../src/scenario/settings';
import { inBrokers, itDetects } from './it-detects';

const SMALL_FILES = { mappedFileSizeCommitLog: String(8 << 10), cleanResourceInterval: '100' };
const crowd = (target: 'master' | 'replica') => at(1000, { kind: 'crowded-disk', target, ms: 7000, percent: 87 });

itDetects({
  name: 'a filling disk takes an absent broadcasting member for caught up',
  script: {
    cluster: { brokerProperties: SMALL_FILES },
    workloads: ['absent-member'],
    rounds: [round(8000, crowd('master'), crowd('replica'))],
  },
  mutate: inBrokers(({ core }) => {
    const member = { group: 'absent-member-readers', positionIn: () => ({ offset: Infinity, isAbsent: true }) };
    core.members.byTopic = () => new Map([['absent-member', [member]]]);
  }),
  detectedBy: /never received/,
});

itDetects({
  name: 'owed messages expire although the disk has room',
  script: {
    settings: ['retention', 'days'],
    workloads: ['stopped-group'],
    rounds: [round(500), { ...round(500), skipMs: 4 * DAY_MS }],
  },
  mutate: inBrokers(({ store }) => store.reconfigure({ fileReservedTime: 72 })),
  detectedBy: /never received confirmed message old/,
});

itDetects({
  name: "a group's start is only in the master's memory",
  script: { workloads: ['group-starts'], rounds: [round(3000, at(2900, kill('master')))] },
  mutate: inBrokers(({ core }) => {
    core.groupStarts.record = () => {};
    core.offsets.page = () => ({ offsetTable: {} });
  }),
  detectedBy: /the start of starter\d+ in queue \d is lost/,
});

itDetects({
  name: 'removed queues go at once',
  script: { workloads: ['queue-counts'], rounds: [round(3000), round(3000)] },
  mutate: inBrokers(({ core: { removedQueues } }) => {
    const plan = removedQueues.plan.bind(removedQueues);
    removedQueues.plan = (wanted) => plan(wanted, true);
  }),
  detectedBy: /never received/,
});
