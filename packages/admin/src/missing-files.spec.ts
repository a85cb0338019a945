import { missingFileRisks } from './missing-files';

/** The stopped broker has a timer message in file 0. Each other member's address is the number of its first file. */
function risksOf(isMaster: boolean, firstUnexpiredFile: number, others: string[]) {
  const brokers = {
    status: async (address: string) => new Map([['commitLogMinOffset', address]]),
    missingFiles: async (_address: string, logStart: number) => ({
      unexpiredFiles: Math.max(0, logStart - firstUnexpiredFile),
      neededFiles: logStart,
      messages: ['pending timer messages'],
    }),
  };
  return missingFileRisks(brokers, { address: 'stopped', isMaster }, others);
}

it.each([
  ['the last master with the files', true, 0, ['3', '5'], 1],
  ['the last slave with the files', false, 0, ['3', '5'], 1],
  ['a master whose complete slave would be elected', true, 0, ['5', '0'], 0],
  ['a master whose slaves look equal to an election', true, 9, ['5', '0'], 1],
  ['a slave beside a complete replica', false, 9, ['5', '0'], 0],
  ['a single replica', true, 0, [], 0],
])('judges the stop of %s', async (_, isMaster, firstUnexpiredFile, others, riskCount) => {
  expect(await risksOf(isMaster, firstUnexpiredFile, others)).toHaveLength(riskCount);
});
