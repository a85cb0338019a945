import { splitCommands } from '../ui/split-commands';

const ELECT = "mqadmin electMaster -a '10.0.0.1:9877;10.0.0.2:9877' -b 2 --unclean";
const RESET = 'mqadmin resetOffsetByTime -g billing -t <topic> -b 10.0.0.1:10911 -s 0';

it.each([
  [`only then: ${ELECT}; this loses messages`, [ELECT]],
  [`选举它：${ELECT}，这会丢失消息`, [ELECT]],
  [`run for each queue: ${RESET}`, [RESET]],
  ['run mqadmin cleanBrokerMetadata -l for the group', ['mqadmin cleanBrokerMetadata -l']],
  ['mqadmin doctor --probe 可试发一条消息', ['mqadmin doctor --probe']],
  ['start it', []],
])('finds the commands in "%s"', (remedy, commands) => {
  const parts = splitCommands(remedy, [ELECT]);
  expect(parts.filter(({ isCommand }) => isCommand).map(({ text }) => text)).toEqual(commands);
  expect(parts.map(({ text }) => text).join('')).toBe(remedy);
});
