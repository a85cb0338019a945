import { PlainAcl } from './plain-acl';

const ACCOUNT = 'accounts:\n  - accessKey: reporting\n    secretKey: second-secret\n    defaultTopicPerm: SUB\n';
const read = (rest: string) => PlainAcl.read([ACCOUNT + rest], ['plain_acl.yml']);

it.each([
  ['misspelt', '    topicPerm:\n      - salaries=DENY\n', 'write exactly topicPerms'],
  ['in another case', '    groupperms:\n      - hr=DENY\n', 'write exactly groupPerms'],
  ['named otherwise', '    denied:\n      - salaries=DENY\n', 'write exactly topicPerms'],
  ['not indented', 'topicPerms:\n  - salaries=DENY\n', 'indented'],
  ['indented with full-width spaces', '\u3000\u3000topicPerms:\n  - salaries=DENY\n', 'indented with spaces'],
  ['indented too far', '    admin:\n      topicPerms:\n        - salaries=DENY\n', 'indentation'],
  ['with a full-width colon', '    topicPerms：\n      - salaries=DENY\n', 'full-width colon'],
  ['with a full-width equals sign', '    topicPerms:\n      - salaries＝DENY\n', 'full-width equals sign'],
  ['not valid text', '    topicPerms:\n      - \uFFFD=DENY\n', 'plain_acl.yml, line 6'],
])('refuses a list of rules that is %s', (_how, rest, message) => {
  expect(() => read(rest)).toThrow(
    expect.objectContaining({ code: 'BAD_ACL_FILE', message: expect.stringContaining(message) }),
  );
});

it.each([
  ['    whiteRemoteAdress: 10.0.0.1\n', 'did you mean whiteRemoteAddress?'],
  ['owner: us\n', 'unknown key owner in plain_acl.yml'],
  ['    topicPerms:\n      - a,b=DENY\n', 'can never match'],
  ['    topicPerms:\n      - hr*=DENY\n', 'no wildcards'],
  ['    topicPerms:\n      - a=DENY\n      - a=SUB\n', 'a=SUB overrides a=DENY'],
  ['  - accessKey: reporting\n    secretKey: third-secret\n', 'an earlier one has the same accessKey'],
])('warns of %j', (rest, warning) => {
  expect(read(rest).warnings).toEqual([expect.stringContaining(warning)]);
});

it("has no warning for RocketMQ's keys, or for a comment in another encoding", () => {
  expect(read('    topicPerms:\n      - a=DENY # \uFFFD\ndataVersion:\n  - counter: 1\n').warnings).toEqual([]);
});
