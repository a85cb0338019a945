/** RocketMQ's two-letter short options, which GNU-style parsers do not accept. */
export const TWO_LETTERS: Readonly<Record<string, string>> = {
  '-bn': '--brokerName',
  '-qn': '--totalQueueNum',
  '-mf': '--mapFile',
  '-fr': '--forceReplace',
};
