import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { loadConfigFile, loadConfigLines, type ConfigFormat } from './load-config-file';
import { brokerConfig, networkConfig, remotingServerConfig } from './schemas';

describe('loadConfigFile', () => {
  const { files } = nodeHost(silentLog);
  const directory = mkdtempSync(join(tmpdir(), 'baton-config-'));
  const path = join(directory, 'x.conf');
  afterAll(() => rmSync(directory, { recursive: true }));

  const GBK = '\xcf\xfb\xcf\xa2';
  const load = (content: string | Buffer, format?: ConfigFormat) => {
    const file = format === undefined ? path : `${path}.json`;
    writeFileSync(file, content);
    return loadConfigLines(files, file, [brokerConfig, networkConfig, remotingServerConfig], format);
  };

  it.each([
    ['UTF-8', Buffer.from('brokerName = größe')],
    ['UTF-8 with a byte order mark', Buffer.from('\uFEFFbrokerName = größe')],
    ['UTF-16LE', Buffer.from('\uFEFFbrokerName = größe\r\n', 'utf16le')],
    ['UTF-16BE', Buffer.from('\uFEFFbrokerName = größe', 'utf16le').swap16()],
    [
      'UTF-8 with a comment in GBK',
      Buffer.concat([Buffer.from(`# ${GBK}\n`, 'latin1'), Buffer.from('brokerName=größe')]),
    ],
  ])('reads %s', (_encoding, bytes) => {
    expect(load(bytes).map).toEqual(new Map([['brokerName', 'größe']]));
  });

  it("ignores the encoding of another language's comment", () => {
    expect(load(Buffer.from(`//${GBK}\n; ${GBK}\nbrokerName=a`, 'latin1')).map.get('brokerName')).toBe('a');
  });

  it('refuses a value that is not UTF-8, and says where RocketMQ has left the data', () => {
    const refused = () => load(Buffer.from(`brokerName=a\nstorePathRootDir=/data/${GBK}`, 'latin1'));
    expect(refused).toThrow(/x\.conf, line 2: .*save the file as UTF-8.*rename its directory/);
  });

  it('does not print a secret that is not UTF-8', () => {
    expect(() => load(Buffer.from(`tls.server.keyPassword=hunter${GBK}`, 'latin1'))).toThrow(/^(?!.*hunter).*line 1/);
  });

  it.each(['\u3000', '\u00a0', '\u200b', '\uFEFF', '\u3000 '])('refuses the space %j next to a key', (space) => {
    for (const line of [`${space}aclEnable=true`, `aclEnable${space}=true`, `brokerName ${space}=a`]) {
      expect(() => load(`a=1\n${line}`)).toThrow(/line 2: the key has a Unicode space/);
    }
  });

  it('accepts a Unicode space on an empty line, and before a comment', () => {
    expect(load('\u3000\n\u3000# aclEnable=true\n\u00a0 # b\nbrokerName=a').map.get('brokerName')).toBe('a');
  });

  it.each([
    ['aclEnable＝true', 'equals sign'],
    ['flushDiskType ＝ SYNC_FLUSH', 'equals sign'],
    ['brokerName：a', 'colon'],
    ['namesrvAddr=a:9876；b:9876', 'semicolon'],
    ['storePathCommitLog=/a，/b', 'comma'],
  ])('refuses %s by name', (line, name) => {
    expect(() => load(`\n${line}`)).toThrow(new RegExp(`line 2: .*full-width ${name}`));
  });

  it.each(['storePathRootDir=/数据，消息', 'storePathRootDir=/a\\uff0cb', 'tls.server.keyPassword=a；b', '说明：配置'])(
    'accepts the full-width separator in %s',
    (line) => expect(load(line).map.size).toBe(1),
  );

  it('refuses JSON for a server that reads properties', () => {
    expect(() => load('// ours\n{"brokerName": "a"}')).toThrow(/line 2: expected key=value, found JSON/);
  });

  describe('lost keys', () => {
    const ON = 'authenticationEnabled=true';

    it.each([
      ['repeated', `${ON}\nauthenticationEnabled=false`, 'lines 1 and 2'],
      ['appended to a line', `brokerName=a${ON}`, 'the value of brokerName'],
      ['appended to a comment', `# the end${ON}`, 'line 1'],
      ['after a backslash', `storePathRootDir=/a\\\n${ON}`, 'the value of storePathRootDir'],
      ['after a literal \\n', `brokerName=a\\n${ON}\\naclEnable=false`, 'the value of brokerName'],
      ['turned into an escape', 'storePathRootDir=/a\\tls.server.mode=enforcing', 'tls.server.mode'],
      ['swallowed, and off in another line', `authenticationEnabled=false\nbrokerName=a${ON}`, 'line 2'],
      ['appended to a disabled path', `#storePathRootDir=/data/store/${ON}`, 'line 1'],
      ['appended to a disabled key', `#brokerIP1=${ON}`, 'line 1'],
      ['appended to an unknown key', `owner=/a/${ON}`, 'line 1'],
      ['appended with a colon', 'brokerName=aauthenticationEnabled:true', 'the value of brokerName'],
      ['appended with tabs', 'brokerName=aauthenticationEnabled\t=\ttrue', 'the value of brokerName'],
      ['appended with a space', 'brokerName=aauthenticationEnabled true', 'the value of brokerName'],
      ['after a backslash, with a colon', 'brokerName=a\\\nauthenticationEnabled:true', 'the value of brokerName'],
      ['after a backslash, with a space', 'brokerName=\\\nauthenticationEnabled true', 'the value of brokerName'],
      ['appended under another name', 'brokerName=aenableACL=true', 'enableACL'],
      ['an emptied authority', 'tls.client.trustCertPath=/ca\ntls.client.trustCertPath=', 'lines 1 and 2'],
      ['a swallowed interface', 'brokerName=abindAddress=127.0.0.1', 'bindAddress'],
      ['an emptied interface', 'bindAddress=127.0.0.1\nbindAddress=', 'lines 1 and 2'],
      ['an authority', 'brokerName=atls.client.trustCertPath=/ca.crt', 'tls.client.trustCertPath'],
    ])('refuses a security setting that is %s', (_how, text, message) => {
      expect(() => load(text)).toThrow(
        expect.objectContaining({ code: 'CONFIG_INVALID', message: expect.stringContaining(message) }),
      );
    });

    it('refuses a switch that is repeated in JSON', () => {
      const text = '{\n"aclEnable": true,\n"aclEnable": false}';
      expect(() => load(text, 'properties or JSON')).toThrow('lines 2 and 3');
    });

    it.each([
      ['fileReservedTime=72\n\nfileReservedTime=1', /fileReservedTime in .* lines 1 and 3/],
      ['brokerName=aflushDiskType=SYNC_FLUSH', /line 1: flushDiskType has become part of the value of brokerName/],
      [`authenticationEnabled=false\n${ON}`, /lines 1 and 2/],
      [`brokerName=a${ON}\n${ON}`, /line 1: authenticationEnabled/],
      ['bindAddress=127.0.0.1\nbindAddress=0.0.0.0', /lines 1 and 2/],
      ['brokerName=abindAddress=0.0.0.0', /line 1: bindAddress/],
      ['brokerName=aflushDiskType:SYNC_FLUSH', /line 1: flushDiskType/],
      ['tls.server.keyPassword=first\ntls.server.keyPassword=second', /^(?!.*(first|second)).*lines 1 and 2/],
    ])('warns of %j', (text, message) => {
      expect(load(text).lost.map((one) => one.message)).toEqual([expect.stringMatching(message)]);
    });

    it('starts with a disabled key that only ends like a switch', () => {
      expect(load('#brokerAclEnable=true').map.size).toBe(0);
    });

    it.each([
      `#开启权限控制${ON}`,
      `# End of the settings.${ON}`,
      `# (see wiki)${ON}`,
      `//开启${ON}`,
      `brokerName=a # 开启${ON}`,
      `#authorizationEnabled=true需要${ON}`,
      '#存储路径storePathRootDir=/data/real',
      '#保留时间fileReservedTime=168',
      '#路径storePathRootDir=/tmp/my data',
      String.raw`#路径storePathRootDir=D:\\rocketmq\\store`,
      '#开启authenticationEnabled:true',
    ])('refuses the setting that is glued to the end of %j', (text) => {
      expect(() => load(text)).toThrow(/line 1: \w+ has no effect after the text before it.*put a space/);
    });

    it.each([
      `${ON}\nauthenticationEnabled=TRUE`,
      `#${ON}`,
      `# set ${ON} later`,
      `# ${ON}`,
      `##${ON}`,
      `// ${ON}`,
      `# 设置${ON}开启认证`,
      `#开启${ON}\n${ON}`,
      '# enableACL=true',
      '#设置storePathRootDir=/data 即可',
      '#Example:storePathRootDir=/data on a second disk',
      '#开启authenticationEnabled true',
      '# or use flushDiskType=ASYNC_FLUSH',
      'metricsLabel=brokerName:a,zoneName:b',
      '# -Dtls.enable=true',
      `#########${ON}`,
      `# see wiki ${ON}`,
      `brokerName=a # or ${ON}`,
      `#开启${ON}\nauthenticationEnabled=false`,
      '#默认authenticationEnabled=false',
      '# see wikibrokerId=1',
      '#storePathRootDir=/data/store',
    ])('finds nothing in %j', (text) => expect(load(text).lost).toEqual([]));
  });

  it.each([
    ['zero bytes', Buffer.from('a=1\0'), /x\.conf is not text/],
    ['a broken escape', Buffer.from('a=\\user'), /x\.conf, line 1/],
  ])('rejects %s', (_what, bytes, message) => {
    writeFileSync(path, bytes);
    expect(() => loadConfigFile(files, path)).toThrow(
      expect.objectContaining({ code: 'CONFIG_UNREADABLE', message: expect.stringMatching(message) }),
    );
  });

  it('reads a JSON object as properties', () => {
    const file = join(directory, 'rmq-proxy.json');
    writeFileSync(file, '{"grpcServerPort": 8081, "proxyMode": "CLUSTER", "useDelayLevel": true, "n": NaN}');
    const expected = { grpcServerPort: '8081', proxyMode: 'CLUSTER', useDelayLevel: 'true', n: 'NaN' };
    expect(loadConfigLines(files, file, [], 'properties or JSON').map).toEqual(new Map(Object.entries(expected)));
  });

  it.each([
    ['{"a": 1', /rmq-proxy\.json is not JSON/],
    ['[1]', /is not a JSON object/],
  ])('rejects %s as JSON', (text, message) => {
    const file = join(directory, 'rmq-proxy.json');
    writeFileSync(file, text);
    expect(() => loadConfigLines(files, file, [], 'properties or JSON')).toThrow(message);
  });

  it('reports a directory', () => {
    expect(() => loadConfigFile(files, directory)).toThrow(/^configuration file .* cannot be read: it is a directory/);
  });

  it('reports a missing file', () => {
    expect(() => loadConfigFile(files, join(directory, 'gone'))).toThrow(
      expect.objectContaining({
        code: 'CONFIG_NOT_FOUND',
        message: expect.stringContaining('check the path given with -c'),
      }),
    );
  });

  it('reports why a file cannot be read', () => {
    expect(() => loadConfigFile(files, directory)).toThrow(
      expect.objectContaining({ code: 'CONFIG_UNREADABLE', message: expect.stringContaining('directory') }),
    );
    const broken = {
      ...files,
      stat: () => undefined,
      readAll: () => {
        throw new Error('EACCES');
      },
    };
    expect(() => loadConfigFile(broken, path)).toThrow(
      expect.objectContaining({ code: 'CONFIG_UNREADABLE', message: expect.stringContaining('EACCES') }),
    );
  });
});
