import { readModes, requestModeOf, writeModes } from './request-modes';

it("stores request modes in RocketMQ's format", () => {
  const pop = { topic: 't', consumerGroup: 'g', mode: 'POP', popShareQueueNum: 2 } as const;
  const modes = [pop, { ...pop, consumerGroup: 'h', mode: 'PULL' }] as const;
  const json = writeModes(modes);
  expect(json).toEqual({ messageRequestModeMap: { t: { g: pop, h: { ...pop, consumerGroup: 'h', mode: 'PULL' } } } });
  expect(readModes(JSON.parse(JSON.stringify(json))).map(([, mode]) => mode)).toEqual(modes);
  expect(readModes({ messageRequestModeMap: { t: { g: 3, h: { topic: 't' } }, u: null } })).toEqual([]);
  expect(requestModeOf({ ...pop, mode: 'PUSH' })).toBeUndefined();
});
