import { IndexBuilder } from '@batonmq/broker-store/internals';
import { NO_DURABILITY_KEY } from '../../src/scenario/deployment-plan';
import { at, kill, round, type Script } from '../../src/mutants/script';
import { inBrokers, itDetects } from './it-detects';

const brokerProperties = { ...NO_DURABILITY_KEY, mappedFileSizeCommitLog: '16384', cleanResourceInterval: '100' };
const crowd = (target: 'master' | 'replica') => at(1000, { kind: 'crowded-disk', target, ms: 7000, percent: 87 });
const CONVERT = round(8000, crowd('master'), crowd('replica'));
const scriptOf = (...rounds: Script['rounds']): Script => ({
  cluster: { brokerProperties },
  workloads: ['kept-files'],
  rounds,
});
const LOST = /does not serve the kept message|kept file/;

itDetects({
  name: 'a log file is deleted before its kept file is durable',
  script: scriptOf(
    round(8000, crowd('master'), crowd('replica'), at(7000, { kind: 'crash-all', downMs: 100, silent: false })),
  ),
  prepare: ({ brokers }) => {
    for (const { machine } of brokers) machine.disk.writeBackRate = 0;
  },
  mutate: inBrokers(({ core: { host } }) => {
    const open = host.files.open.bind(host.files);
    host.files.open = (path, mode) => {
      const file = open(path, mode);
      return path.includes('/kept/') ? Object.assign(file, { datasync: async () => {} }) : file;
    };
  }),
  detectedBy: LOST,
});

itDetects({
  name: 'a new replica counts as complete without the kept messages',
  script: scriptOf(
    CONVERT,
    round(4000, at(100, { kind: 'replace-disk', target: 'replica', downMs: 100, promote: true })),
  ),
  mutate: inBrokers(({ core }) => {
    Object.defineProperty(core.kept.files, 'gaps', { value: [] });
  }),
  detectedBy: LOST,
});

itDetects({
  name: 'a slave does not get back what a reset has made needed again',
  script: scriptOf(round(8000, crowd('replica'))),
  mutate: inBrokers(({ core }) => {
    Object.defineProperty(core.kept, 'isLacking', { get: () => false, set() {} });
  }),
  detectedBy: /lacks the messages of a reset/,
});

itDetects({
  name: 'the messages of a missing kept file count as expired',
  script: scriptOf(CONVERT, round(3000, at(100, kill('master')))),
  prepare: ({ brokers }) => {
    for (const node of brokers) {
      node.onCreated(({ core: { host } }) => {
        const [name] = host.files.list('/store/kept');
        if (name === undefined) return;
        host.files.remove(`/store/kept/${name}`);
        // No planned fault explains the report of this damage.
        jest.spyOn(host.log, 'error').mockImplementationOnce(() => {});
      });
    }
  },
  mutate: inBrokers(({ core }) => {
    Object.defineProperty(core.kept.files, 'gaps', { value: [] });
    Object.defineProperty(core.kept, 'isLacking', { get: () => false, set() {} });
  }),
  detectedBy: /does not serve the kept message/,
});

itDetects({
  name: 'the kept messages of a deleted topic stay',
  script: scriptOf(CONVERT, round(3000, at(100, kill('replica'))), CONVERT),
  mutate: inBrokers(({ core }) => {
    core.kept.files.cut = () => false;
  }),
  // A merge of small files would drop them too.
  patch() {
    const load = jest.spyOn(IndexBuilder.prototype, 'load', 'get').mockReturnValue(0.6);
    return () => load.mockRestore();
  },
  detectedBy: /serves a message of the deleted topic/,
});
