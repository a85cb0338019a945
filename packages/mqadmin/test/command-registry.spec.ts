import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { REMEDY_COMMANDS } from '@batonmq/admin/internals';
import { allEntries, unsupportedCommands } from '../src/cli/command-registry';
import { mqadmin } from './command-line';
import { virtual } from './virtual-machine';

// A change waits for a server that is not there.
jest.mock('@batonmq/host', () => ({ ...jest.requireActual<object>('@batonmq/host'), nodeHost: () => virtual.host }));

/** The subcommands of RocketMQ 5.4.0. */
const ROCKETMQ =
  `addBroker addWritePerm allocateMQ brokerConsumeStats brokerStatus checkMsgSendRT checkRocksdbCqWriteProgress
cleanBrokerMetadata cleanExpiredCQ cleanUnusedTopic cloneGroupOffset clusterList clusterRT consumeMessage consumer
consumerConnection consumerProgress consumerStatus copyAcl copyUser createAcl createUser deleteAcl deleteExpiredCommitLog
deleteKvConfig deleteSubGroup deleteTopic deleteUser dumpCompactionLog electMaster exportConfigs exportMetadata
exportMetadataInRocksDB exportMetrics exportPopRecord getAcl getBrokerConfig getBrokerEpoch getColdDataFlowCtrInfo
getConsumerConfig getConsumerStatus getControllerConfig getControllerMetaData getNamesrvConfig getSyncStateSet getUser haStatus
listAcl listUser printMsg printMsgByQueue producer producerConnection queryCq queryMsgById queryMsgByKey queryMsgByOffset
queryMsgByUniqueKey queryMsgTraceById remappingStaticTopic removeBroker removeColdDataFlowCtrGroupConfig resetMasterFlushOffset
resetOffsetByTime resetOffsetByTimeOld rocksDBConfigToJson sendMessage sendMsgStatus setCommitLogReadAheadMode setConsumeMode
skipAccumulatedMessage startMonitoring statsAll switchTimerEngine topicClusterList topicList topicRoute topicStatus updateAcl
updateBrokerConfig updateColdDataFlowCtrGroupConfig updateControllerConfig updateKvConfig updateNamesrvConfig updateOrderConf
updateStaticTopic updateSubGroup updateSubGroupList updateTopic updateTopicList updateTopicPerm updateUser wipeWritePerm`.split(
    /\s+/,
  );

describe('the subcommands', () => {
  const names = allEntries().map(({ name }) => name);

  it('cover those of RocketMQ or suggest an alternative', () => {
    expect(ROCKETMQ.filter((name) => !names.includes(name) && unsupportedCommands[name] === undefined)).toEqual([]);
    expect(new Set(names).size).toBe(names.length);
  });

  it.each(Object.values(REMEDY_COMMANDS))(
    "accept doctor's remedy %s",
    virtual.run(async (template: string) => {
      const words = template
        .replace(/\{(address|\w+List)\}/g, '127.0.0.1:1')
        .replace(/\{\w+\}/g, '1')
        .split(' ');
      const isDestructive =
        allEntries()
          .find(({ name }) => name === words[0])
          ?.load().destructive === true;
      const { out, error } = await mqadmin(...words, '-n', '127.0.0.1:1', ...(isDestructive ? ['-y'] : []));
      // `doctor` reports the unreachable name server as a finding.
      expect(words[0] === 'doctor' ? out : error).toContain('127.0.0.1:1');
    }),
  );

  it.each(names)('%s has help and no duplicate short option', async (name) => {
    const entry = allEntries().find((one) => one.name === name);
    const command = entry?.load();
    const letters = Object.values(command?.flags ?? {}).flatMap(({ definition }) => /^-\w(?=,)/.exec(definition) ?? []);
    const common = ['-n', '-h', ...(command?.destructive === true ? ['-y'] : [])];
    expect([...letters, ...common]).toEqual([...new Set([...letters, ...common])]);
    const { code, out } = await mqadmin(name, '--help');
    expect([code, out]).toEqual([0, expect.stringContaining(`Usage: mqadmin ${name}`)]);
  });

  it.each([
    [['topicList', '--tls', 'false'], /"false" belongs to no option/],
    [['isSafeToStop', 'a:1', 'b:1'], /too many arguments/],
    [['discardDeadLetters', '-g', 'a', '-r', 'card', '--reason', 'declined'], /'-r, --reason <text>' takes one value/],
    [['topicList', '-n', 'a:1', '-n', 'b:1'], /'-n, --namesrvAddr <list>' takes one value/],
    [['discardDeadLetters', '-g', 'a', '-r', 'card', 'declined'], /"declined" belongs to no option/],
    [['createAcl', '-s', 'User:a', '-r', 'Topic:a', '-a', 'Pub', 'Sub', '-d', 'Deny'], /"Sub" belongs to no option/],
    [['exportMessages', '-t', 'a', '-b', '2026-01-01', '12:00:00'], /"12:00:00" belongs to no option/],
    [['sendMessage', '-t', 'a', '-p', 'hello', 'consumer'], /"consumer" belongs to no option/],
    [['sendMessage', '-t', 'a', '-p', 'is', 'true'], /"true" belongs to no option/],
    [['checkMsgSendRT', '-t', 'a', '--watch'], /--watch would repeat the change/],
    [['sendMsgStatus', '-b', 'a', '--watch'], /--watch would repeat the change/],
    [['clusterRT', '--watch'], /--watch would repeat the change/],
    [['importMessages', '-t', 'a', '--watch'], /--watch would repeat the change/],
    [['queryMsgById', '-t', 'a', '-i', 'b', '-s', 'true', '--watch'], /--watch would repeat the change/],
    [['topicList', '--watch', '2s'], /--watch: expected seconds/],
    [['deleteTopics'], /did you mean deleteTopic\?/],
    [['switchTimerEngine'], /one timer engine/],
    [['removeBroker', '-c', 'a:1', '-b', 'broker-a:1'], /expected clusterName:brokerName:brokerId/],
    [['topicStatus'], /^mqadmin: required option '-t, --topic <name>' [^]*mqadmin help topicStatus/],
    [['topicList', '-n', 'localhost'], /the name server "localhost" is not host:port/],
    [['topicStatus', '-t', 'a', '--topics', 'b'], /Did you mean --topic\?/],
    [['queryMsgByOffset', '-t', 'a', '-b', 'b', '-i', 'first', '-o', '1'], /expected a whole number, found "first"/],
    [['resetOffsetByTime', '-g', 'g', '-t', 't', '-s', 'yesterday'], /yyyy-MM-dd#HH:mm:ss:SSS/],
    [['brokerStatus'], /either -b, --brokerAddr or -c, --clusterName/],
  ])('%j is a usage error', async (argv, text) => {
    const { code, error } = await mqadmin(...argv);
    expect([code, error]).toEqual([2, expect.stringMatching(text)]);
  });

  it('have a version', async () => {
    const { code, out } = await mqadmin('--version');
    expect([code, out]).toEqual([0, expect.stringMatching(/^\d+\.\d+\.\d+\n$/)]);
  });

  it(
    'match their usage in the README',
    virtual.run(async () => {
      const text = readFileSync(join(__dirname, '../README.md'), 'utf8');
      const examples = text.split('\n').filter((line) => /^mqadmin \w/.test(line));
      expect(examples.length).toBeGreaterThan(5);
      for (const line of examples) {
        const unreachable = line.replace(/ --watch \d+/, '').replace(/10\.0\.0\.1:\d+/, '127.0.0.1:1');
        const [, ...words] = (unreachable.match(/'[^']*'|\S+/g) ?? []).map((word) => word.replaceAll("'", ''));
        const quickly = words[0] === 'doctor' ? ['--grace-period', '0'] : [];
        const { code, error } = await mqadmin(...words, ...quickly, '-n', '127.0.0.1:1');
        expect(code === 2 ? `${line}: ${error}` : undefined).toBeUndefined();
      }
    }),
  );

  it(
    'exit promptly with a distinct code if the server is unreachable',
    virtual.run(async () => {
      const { code, error } = await mqadmin('clusterList', '-n', '127.0.0.1:1');
      expect([code, error]).toEqual([4, expect.stringMatching(/none of 127\.0\.0\.1:1 responds/)]);
    }),
  );

  it.each([
    [['topicS'], ['topicStatus']],
    [['deleteTopic', '--t'], ['--topic']],
    [['deleteTopic', '--topic', 'a', '--d'], ['--dry-run']],
  ])('completes %j', async (words, expected) => {
    expect((await mqadmin('__complete', ...words)).out.trim().split('\n')).toEqual(expected);
  });
});
