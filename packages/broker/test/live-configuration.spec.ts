import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DYNAMIC_STORE_OPTIONS, MessageStore } from '@batonmq/broker-store';
import { brokerConfig, liveKeys } from '@batonmq/config';
import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { BrokerFixture } from './broker-fixture';

describe('the configuration of a running broker (25, 26)', () => {
  jest.setTimeout(60_000);
  const directory = mkdtempSync(join(tmpdir(), 'broker-conf-'));
  const file = join(directory, 'broker.conf');
  writeFileSync(file, '# ours\nautoCreateTopicEnable = true\n');
  const broker = new BrokerFixture({ brokerConfigPath: file });
  const update = (text: string) => broker.invoke(RequestCode.UPDATE_BROKER_CONFIG, {}, Buffer.from(text));
  const shown = async () => String((await broker.invoke(RequestCode.GET_BROKER_CONFIG)).body).split('\n');

  beforeAll(() => broker.start());
  afterAll(async () => {
    await broker.end();
    rmSync(directory, { recursive: true });
  });

  it('applies changes immediately and persists them', async () => {
    expect((await broker.send('First', 'x')).code).toBe(ResponseCode.SUCCESS);
    expect(await update('autoCreateTopicEnable=false')).toMatchObject({ code: 0, remark: undefined });
    expect((await broker.send('Second', 'x')).code).toBe(ResponseCode.TOPIC_NOT_EXIST);
    expect(readFileSync(file, 'utf8')).toBe('# ours\nautoCreateTopicEnable=false\n');
  });

  it('takes a broker out of service and back by its permission', async () => {
    const version = async () => (await broker.invoke(RequestCode.GET_BROKER_CONFIG)).extFields['version'];
    const before = await version();
    await update('brokerPermission=2');
    expect((await broker.pull('First', 0)).code).toBe(ResponseCode.NO_PERMISSION);
    // Without a newer version, Java name servers would keep the old permission.
    expect(await version()).not.toBe(before);
    await update('brokerPermission=6');
    expect((await broker.pull('First', 0)).code).toBe(ResponseCode.SUCCESS);
  });

  it.each([
    [
      'recallMessageEnable',
      'false',
      'true',
      ResponseCode.NO_PERMISSION,
      () => broker.invoke(RequestCode.RECALL_MESSAGE, { topic: 'First', recallHandle: 'x' }),
    ],
    ['maxMessageSize', '2048', '8192', ResponseCode.MESSAGE_ILLEGAL, () => broker.send('First', Buffer.alloc(4096))],
    [
      'timerMaxDelaySec',
      '10',
      '1000',
      ResponseCode.MESSAGE_ILLEGAL,
      () => broker.send('First', 'x', { properties: 'TIMER_DELAY_SEC\u0001500' }),
    ],
  ])('applies %s without a restart', async (key, strict, lenient, code, request) => {
    expect(await update(`${key}=${strict}`)).toMatchObject({ code: 0, remark: undefined });
    expect((await request()).code).toBe(code);
    await update(`${key}=${lenient}`);
    expect((await request()).code).not.toBe(code);
  });

  it.each(['useSeparateRetryQueue=true', 'brokerElectionPriority=1'])('needs no restart for %s', async (line) => {
    expect(await update(line)).toMatchObject({ code: 0, remark: undefined });
    expect(await shown()).toContain(line);
  });

  it('declares exactly those keys of the store as live that the store can change', () => {
    const { options } = new MessageStore(broker.host, { storePathRootDir: directory });
    expect(
      liveKeys(brokerConfig)
        .filter((key) => key in options)
        .sort(),
    ).toEqual(DYNAMIC_STORE_OPTIONS);
  });

  it('lists the keys that need a restart and reports the values in effect', async () => {
    expect(await update('flushDiskType=ASYNC_FLUSH')).toMatchObject({
      code: 0,
      remark: 'in effect after a restart: flushDiskType',
    });
    expect(await shown()).toContain('flushDiskType=SYNC_FLUSH');
    expect(readFileSync(file, 'utf8')).toContain('flushDiskType=ASYNC_FLUSH');
  });

  it.each([
    ['brokerConfigPath=/x', ResponseCode.NO_PERMISSION],
    // The next start would use an empty or different location.
    ['storePathRootDir=/x', ResponseCode.NO_PERMISSION],
    ['brokerName=another', ResponseCode.NO_PERMISSION],
    ['brokerPermission=9', ResponseCode.SYSTEM_ERROR],
  ])('rejects %s', async (line, code) => {
    expect((await update(`traceOn=false\n${line}`)).code).toBe(code);
    expect(await shown()).toContain('traceOn=true');
  });
});
