import { countVotes, hasQuorum, quorumIndex } from './quorum';

const JOINT = { voters: ['a', 'b', 'c'], outgoing: ['x', 'y', 'z'] };
const EVEN = { voters: ['a', 'b', 'c', 'd'], outgoing: [] };

it.each([
  ['abxy', '', 'won', JOINT],
  ['abcx', 'y', 'pending', JOINT],
  ['axyz', 'b', 'pending', JOINT],
  ['abc', 'xy', 'lost', JOINT],
  ['xyz', 'ab', 'lost', JOINT],
  ['a', 'xy', 'lost', JOINT],
  ['ab', 'c', 'pending', EVEN],
  ['ab', 'cd', 'lost', EVEN],
  ['abc', 'd', 'won', EVEN],
])('with "%s" for and "%s" against, a decision is %s', (granting, denying, verdict, voters) => {
  const grants = (id: string): boolean => granting.includes(id);
  const votes = new Map((granting + denying).split('').map((id) => [id, grants(id)]));

  expect(countVotes(voters, votes)).toBe(verdict);
  expect(hasQuorum(voters, grants)).toBe(verdict === 'won');
  expect(quorumIndex(voters, (id) => (grants(id) ? 10 : 9))).toBe(verdict === 'won' ? 10 : 9);
});
