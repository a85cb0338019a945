import { readEnvironment } from './java-options';

it.each([
  [{ JAVA_OPT: '-Duser.home=/a', JAVA_OPT_EXT: '-server\n-Duser.home=/b' }, '/b'],
  [{ JAVA_OPT: '-Duser.home="C:\\a b"' }, 'C:\\a b'],
  [{ JAVA_OPT: '"-Duser.home=/a b"' }, '/a b'],
  [{ JAVA_OPT: '"-Xmx1g -Duser.home=/a"' }, '/a'],
  [{ JAVA_OPT: '" -server -Duser.home=/a"' }, '/a'],
  [{ JAVA_TOOL_OPTIONS: '-Duser.home=/a -Djavax.net.ssl.trustStore=x' }, '/a'],
])('reads %j', (env, homeDir) => expect(readEnvironment(env).machine).toEqual({ homeDir }));

it('converts disk ratios to percent', () => {
  const { keys } = readEnvironment({ JAVA_OPT: '-Drocketmq.broker.diskSpaceWarningLevelRatio=0.88' });
  expect(keys.get('diskSpaceWarningLevelRatio')?.value).toBe('88');
});

it('names ignored settings without their values', () => {
  expect(
    readEnvironment({ JAVA_OPT: '-Dtoken=secret -Djava.security.egd=x', ROCKETMQ_ZONE_MODE: 'true' }).warnings,
  ).toEqual([
    'these settings have no effect: -Dtoken in JAVA_OPT, -Djava.security.egd in JAVA_OPT, ROCKETMQ_ZONE_MODE',
  ]);
});

it.each([
  '-Dtls.server.mod=enforcing',
  '-DaclEnable=true',
  '-Djavax.net.ssl.trustStore=x',
  '-Drocketmq.acl.plain.file=/conf/other.yml',
  '@options',
  '-DaclEnabled=true',
  '-Drocketmq.tls.server.mode=enforcing',
  '-Xmx1g tls.server.mode=enforcing',
  '-Xmx1g-Dtls.server.mode=enforcing',
  '-Duser.home=/data,-Dtls.server.mode=enforcing',
])('rejects %s', (JAVA_OPT) => {
  expect(() => readEnvironment({ JAVA_OPT })).toThrow(expect.objectContaining({ code: 'CONFIG_INVALID' }));
});

it.each(['JAVA_OPTS', 'JAVA_OPTIONS', 'JAVA_OPTS_EXT'])('does not silently ignore settings in %s', (variable) => {
  expect(() => readEnvironment({ [variable]: '-Dtls.server.mode=enforcing' })).toThrow('JAVA_OPT_EXT');
  expect(readEnvironment({ [variable]: '-Xmx1g -Duser.home=/opt -Djavax.net.ssl.trustStore=x' })).toMatchObject({
    machine: {},
    warnings: [`these settings have no effect: -Duser.home in ${variable}`],
  });
});

it.each([
  [{ ROCKETMQ_ZONE: 'a' }, 'a'],
  [{ ROCKETMQ_ZONE: 'a', JAVA_OPT: '-Drocketmq.zone=b' }, 'b'],
  [{ ROCKETMQ_ZONE: '' }, undefined],
])('reads the zone from %j', (env, zone) => {
  const { keys, warnings } = readEnvironment(env);
  expect([keys.get('zoneName')?.value, warnings]).toEqual([zone, []]);
});
