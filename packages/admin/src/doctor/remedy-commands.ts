import { shellQuoted, shellWord } from '@batonmq/host/internals';
import { RELEASE_COMMANDS } from '@batonmq/protocol';

/**
 * The `mqadmin` commands that remedies consist of. A remedy's text names one as `{$name}`, so the command that an
 * operator reads is the one that a program gets from `Finding.commands`. Each word is one argument.
 */
export const REMEDY_COMMANDS = {
  $elect: 'electMaster -a {controllerList} -c {cluster} -bn {name} -b {id} --unclean',
  $preview: 'previewElection -a {controllerList} -b {name}',
  $removeGroup: 'cleanBrokerMetadata -a {controllerList} -bn {name} -c {cluster}',
  $removeReplica: 'cleanBrokerMetadata -a {controllerList} -bn {name} -c {cluster} -b {id}',
  $removeController: 'removeControllerPeer -a {controllerList} -i {id}',
  $acceptFewerCopies: 'updateBrokerConfig -b {address} -k minInSyncReplicas -v {count}',
  $resetPermission: 'updateBrokerConfig -n {nameServerList} -b {address} -k brokerPermission -v 6',
  $addWritePerm: 'addWritePerm -n {nameServerList} -b {name}',
  $deleteExpiredLog: 'deleteExpiredCommitLog -b {address}',
  $listDamage: 'listDamage -b {address}',
  $haStatus: 'haStatus -b {address}',
  $brokerStatus: 'brokerStatus -b {address}',
  $probe: 'doctor --probe',
  $topicList: 'topicList',
  $createGroup: 'updateSubGroup -b {address} -g {group}',
  $groupConfig: 'getConsumerConfig -g {group}',
  $rewindQueue: 'resetOffsetByTime -g {group} -t {topic} -b {address} -q {queueId} -s 0',
  $skipMessage: 'resetOffsetByTime -g {group} -t {topic} -b {brokerName} -q {queueId} -o {nextOffset}',
  $resumeLiteTopic: 'resumeLiteTopic -g {group} -t {topic} -l {liteTopic}',
  $skipLiteMessage: 'resetOffsetByTime -g {group} -t {topic} -l {liteTopic} -b {brokerName} -o {nextOffset}',
  $consumerProgress: 'consumerProgress -g {group}',
  $consumerStatus: 'consumerStatus -g {group}',
  $showMessage: 'queryMsgByOffset -t {topic} -b {brokerName} -i {queueId} -o {offset}',
  $showDeadLetters: 'listDeadLetters -g {group}',
  $showDiscarded: 'printMsg -t TRANS_CHECK_MAX_TIME_TOPIC',
  $redrive: 'redriveDeadLetters -g {group}',
  $discardDeadLetters: 'discardDeadLetters -g {group} --all',
  $giveUpBacklog: RELEASE_COMMANDS.group,
  $giveUpTopic: RELEASE_COMMANDS.topic,
  $giveUpPending: RELEASE_COMMANDS.pending,
  $retention: RELEASE_COMMANDS.retention,
  $keepFiles: 'keepFiles -b {name}',
  $previewKeepFiles: 'keepFiles -b {name} --dry-run',
  $stopKeepingFiles: 'keepFiles -b {name} --off',
} as const;

/** Address lists are always quoted, so that a command still works after the operator has added `;` and an address. */
const LIST_FLAGS = ['-a', '-n'];

/** Formats a command for a POSIX shell. */
export function commandLine(command: readonly string[]): string {
  const words = command.map((word, index) =>
    LIST_FLAGS.includes(command[index - 1] ?? '') ? shellQuoted(word) : shellWord(word),
  );
  return ['mqadmin', ...words].join(' ');
}
