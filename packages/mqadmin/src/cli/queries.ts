/** The commands that change nothing in the cluster. Only they may be repeated with `--watch`. */
export const QUERIES: ReadonlySet<string> = new Set(
  `doctor isSafeToStop isDrained topicList topicRoute topicStatus topicClusterList allocateMQ getBrokerLiteInfo
getParentTopicInfo getLiteTopicInfo getLiteClientInfo getLiteGroupInfo consumerProgress consumerConnection consumerStatus
consumer getConsumerStatus brokerConsumeStats producerConnection producer getConsumerConfig listDeadLetters
exportDeadLetters queryMsgById queryMsgByUniqueKey queryMsgByKey queryMsgByOffset queryMsgTraceById printMsg
printMsgByQueue consumeMessage queryCq clusterList statsAll brokerStatus getBrokerConfig listDamage
getColdDataFlowCtrInfo haStatus getBrokerEpoch getSyncStateSet electionHistory previewElection saveControllerState
getControllerMetaData getControllerConfig getNamesrvConfig getUser listUser getAcl listAcl exportUsers listQuota
exportMetadata exportConfigs exportMetrics exportMessages exportTruncatedMessages retention`.split(/\s/),
);

/** Whether a command may be repeated. Some queries can also send a message again, or deliver it to a consumer. */
export function isRepeatable(name: string, options: Readonly<Record<string, unknown>>): boolean {
  if (name === 'updateOrderConf') return options['method'] === 'get';
  const delivers = name.startsWith('queryMsg') && (options['sends'] === true || options['clientId'] !== undefined);
  return QUERIES.has(name) && !delivers;
}
