import { RequestCode } from '@batonmq/remoting';
import { host, request } from '../test/requests';
import { AccessInterceptor } from './access-interceptor';
import { PlainAcl } from './plain-acl';

/** A shortened version of the default file of RocketMQ 4 and 5.1. */
const FILE = `
globalWhiteRemoteAddresses:
  - 10.10.103.*

accounts:
  - accessKey: RocketMQ
    secretKey: 12345678
    whiteRemoteAddress:
    admin: false
    defaultTopicPerm: DENY
    defaultGroupPerm: SUB
    topicPerms:
      - topicA=DENY
      - topicB=PUB|SUB
      - topicC=SUB
    groupPerms:
      # the group should convert to retry topic
      - groupA=DENY
  - accessKey: rocketmq2
    secretKey: 12345678
    whiteRemoteAddress: 192.168.1.*
    admin: true
`;

describe('PlainAcl', () => {
  const acl = PlainAcl.read([FILE, FILE.replaceAll('12345678', 'ignored!')]);
  const guard = new AccessInterceptor(
    host,
    acl,
    { authorizationEnabled: true, authenticationWhitelist: new Set(), authorizationWhitelist: new Set() },
    acl,
  );
  const user = ['RocketMQ', '12345678'] as const;
  const send = (topic: string): ReturnType<typeof request> =>
    request(RequestCode.SEND_MESSAGE, { topic }, undefined, user);
  const pull = (topic: string, consumerGroup: string): ReturnType<typeof request> =>
    request(RequestCode.PULL_MESSAGE, { topic, consumerGroup }, undefined, user);
  const unsigned = request(RequestCode.SEND_MESSAGE, { topic: 'topicA' });

  it.each([
    ['a topic it may write', send('topicB'), '1.1.1.1', true],
    ['a topic it may only read', send('topicC'), '1.1.1.1', false],
    ['a topic that is denied', send('topicA'), '1.1.1.1', false],
    ['a topic not named', send('other'), '1.1.1.1', false],
    ['traces', send('RMQ_SYS_TRACE_TOPIC'), '1.1.1.1', true],
    ['a group not named', pull('topicC', 'groupB'), '1.1.1.1', true],
    ['a group that is denied', pull('topicC', 'groupA'), '1.1.1.1', false],
    ['no signature', unsigned, '1.1.1.1', false],
    ['no signature, from a whitelisted address', unsigned, '10.10.103.7', true],
    ['no signature, from where the admin needs none', unsigned, '192.168.1.7', false],
    [
      'an unsigned admin request from a whitelisted address',
      { ...unsigned, extFields: { topic: 'topicA', AccessKey: 'rocketmq2' } },
      '192.168.1.7',
      true,
    ],
    ['the admin', request(25, {}, undefined, ['rocketmq2', '12345678']), '1.1.1.1', true],
  ])('%s', (_, request, address, allowed) =>
    expect(guard.check(request, { remote: `${address}:5000` }) === undefined).toBe(allowed),
  );

  it.each([
    ['accounts: 5', 'accounts is not a list'],
    ['- a\n- b', 'not a YAML map'],
    ['accounts:\n  - accessKey: a\n    secretKey: "top secret', 'not YAML'],
    ['accounts:\n  - accessKey: short\n    secretKey: 12345678', 'short'],
    ['accounts:\n  - accessKey: rocketmq\n    secretKey: 12345678\n    topicPerms: [a=PUBLISH]', 'PUBLISH'],
    ['accounts:\n  - accessKey: rocketmq\n    secretKey: 12345678\n    topicPerms: [a]', 'invalid permission "a"'],
    ['accounts:\n  - accessKey: rocketmq\n    secretKey: 12345678\n    topicPerms: [a=PUB | SUB]', 'PUB | SUB'],
    ['accounts:\n  - accessKey: rocketmq\n    secretKey: 12345678\n    topicPerms: [=PUB]', '"=PUB"'],
    ['globalWhiteRemoteAddresses: [10.0.0]', '10.0.0'],
  ])('rejects %j', (text, expected) => {
    const read = (): unknown => PlainAcl.read([text]);
    expect(read).toThrow(expected);
    expect(read).not.toThrow('secret"');
  });

  it('accepts an empty file', () => expect(PlainAcl.read(['', '# nothing']).size).toBe(0));
});
