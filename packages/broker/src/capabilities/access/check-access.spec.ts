import { anyMachine, brokerConfig, defaultsOf, type BrokerConfig } from '@batonmq/config';
import { MemoryDisk } from '@batonmq/simulator';
import { checkAccess } from './check-access';

const SHOP = 'accounts: [{ accessKey: shop-user, secretKey: shop-secret }]';
const ACCOUNTS = { '/home/conf/plain_acl.yml': SHOP };
const CREDENTIALS = '{"accessKey":"cluster","secretKey":"cluster-secret"}';
const GROUP = { enableControllerMode: true, innerClientAuthenticationCredentials: CREDENTIALS };
const NO_FILE = expect.stringContaining('/home/conf has neither plain_acl.yml');
const NO_CREDENTIALS = expect.stringContaining('innerClientAuthenticationCredentials');

function check(keys: Partial<BrokerConfig>, contents: Record<string, string> = {}): string[] {
  const files = new MemoryDisk().boot();
  for (const directory of ['/home/conf/acl', '/store/config']) files.makeDirs(directory);
  for (const [path, text] of Object.entries(contents)) files.replace(path, text);
  const paths = { rocketmqHome: '/home', storePathRootDir: '/store' };
  return checkAccess({ ...defaultsOf(brokerConfig, anyMachine), ...paths, aclEnable: true, ...keys }, files);
}

it.each([
  ['nothing else', {}, {}],
  ['only the cluster credentials', { innerClientAuthenticationCredentials: CREDENTIALS }, {}],
  ['an empty store in a group', GROUP, {}],
  ['an empty table of users', {}, { '/store/config/authUsers.json': '{"users":[]}' }],
])('refuses aclEnable without an account file, and with %s', (_, keys, contents) => {
  expect(() => check(keys, contents)).toThrow(/has neither plain_acl.yml.*set rocketmqHome/);
});

it.each([
  ['no access control', { aclEnable: false, enableControllerMode: true }, {}, []],
  ['a single broker with accounts', {}, ACCOUNTS, []],
  ['accounts in conf/acl', {}, { '/home/conf/acl/shop.yml': SHOP }, []],
  ['no account file beside ACL 2.0', { authenticationEnabled: true }, {}, [NO_FILE]],
  ['no account file, but stored users', {}, { '/store/config/authUsers.json': '{"users":[{}]}' }, [NO_FILE]],
  ['a group without credentials', { enableControllerMode: true }, ACCOUNTS, [NO_CREDENTIALS]],
  ['a group with them', GROUP, ACCOUNTS, []],
  [
    'a new replica with an empty file',
    GROUP,
    { '/home/conf/plain_acl.yml': '' },
    [expect.stringContaining('have no accounts')],
  ],
])('accepts %s', (_, keys, contents, warnings) => {
  expect(check(keys, contents)).toEqual(warnings);
});
