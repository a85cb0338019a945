import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { RequestCode, decodeFrame, int32, orElse, text } from '@batonmq/remoting';
import { commandOf, relayedRequest, sentAs } from '@batonmq/remoting/internals';
import { Requests, defineRequest, onTopic, requestCatalog, standardRequests } from '../src';
import { ForwardingHeader } from '../src/forwarding';
import { ifNamed } from '../src/permissions';
import { remainingPollTime } from '../src/long-poll';

const json = (source: string) => ({ body: Buffer.from(source) });

describe('the catalog', () => {
  it('declares every request code', () => {
    expect([...standardRequests.keys()].sort()).toEqual(Object.values(RequestCode).sort());
  });

  it('requires a permission for everything but replies, and questions about the own rights', () => {
    const free = [...standardRequests.values()].filter(
      ({ permissions }) => permissions === 'authenticated' || permissions.length === 0,
    );
    expect(new Set(free)).toEqual(
      new Set([
        Requests.SendReplyMessage,
        Requests.SendReplyMessageV2,
        Requests.CheckPermission,
        Requests.GetPermittedConfigs,
      ]),
    );
  });

  it('rejects a second declaration of a code', () => {
    const open = defineRequest({
      code: RequestCode.PULL_MESSAGE,
      servedBy: 'broker',
      retry: 'never',
      permissions: 'authenticated',
    });
    expect(() => requestCatalog([open])).toThrow(expect.objectContaining({ code: 'DUPLICATE_REQUEST' }));
  });

  it('rejects a custom request that expects to be deduplicated', () => {
    const debit = defineRequest({ code: 9001, servedBy: 'master', retry: 'deduplicate', permissions: 'super' });
    expect(() => requestCatalog([debit])).toThrow(/only sends can be deduplicated/);
  });
});

describe('a declaration', () => {
  it("does not let an application's permissions grant a request that only nodes send", () => {
    const report = {
      code: 9001,
      header: { topic: text() },
      servedBy: 'broker',
      retry: 'never',
      nodesOnly: true,
    } as const;
    expect(() => defineRequest({ ...report, permissions: [onTopic('topic', 'Sub')] })).toThrow('only nodes send it');
    expect(() => defineRequest({ ...report, permissions: 'authenticated' })).toThrow('only nodes send it');
    expect(Requests.ReportSubscriptions.permissions).toBe('super');
    expect(Requests.GetAllConsumerOffset.permissions).toMatchObject([{ on: 'Cluster' }]);
  });

  it('rejects a default resource name that would bypass authorization', () => {
    expect(() =>
      defineRequest({
        code: 9001,
        header: { topic: orElse(text(), 'Payroll') },
        servedBy: 'master',
        retry: 'never',
        permissions: [ifNamed(onTopic('topic', 'Update'))],
      }),
    ).toThrow(/the default value of topic would not be authorized/);
  });

  it('names permission and long-poll fields as on the wire', () => {
    const type = defineRequest({
      code: 9001,
      header: { topic: sentAs('t', text()), waitMs: sentAs('w', int32()) },
      servedBy: 'master',
      retry: 'idempotent',
      longPollField: 'waitMs',
      permissions: [
        onTopic('topic', 'Sub'),
        // @ts-expect-error -- there is no such field
        onTopic('topik', 'Sub'),
      ],
    });
    expect(type.permissions[0]).toMatchObject({ source: 't' });
    expect(remainingPollTime(type, type.header.encode({ topic: 'T', waitMs: 1000 }), 300)).toEqual({ w: '700' });
  });

  it.each<[number, Record<string, string>, string?]>([
    [310, { n: 'broker-b' }, ''],
    [320, { n: 'broker-b' }, ''],
    [325, { n: 'broker-b' }, ''],
    [324, { bname: 'broker-b' }, ''],
    [11, { bname: 'broker-b' }, ''],
    [41, {}, '{"consumerGroup":"g","clientId":"c","mqSet":[{"topic":"T","brokerName":"broker-b","queueId":0}]}'],
    [200151, {}, '{"brokerName":"broker-b"}'],
  ])('finds the replica group in request %i', (code, fields, body = '') => {
    expect(standardRequests.get(code)?.brokerNameOf(commandOf({ code, header: fields, ...json(body) }))).toBe(
      'broker-b',
    );
  });

  it('lets a forwarder remove a field that the client forged', () => {
    const forged = commandOf({ code: 37, header: { batonSentBy: 'admin', topic: 'T' } });
    expect(relayedRequest(forged, ForwardingHeader.encodeSome({ sentBy: undefined })).header).toEqual({ topic: 'T' });
  });

  it('tells an invalid field from an absent one, by its name on the wire', () => {
    const { header } = Requests.SendMessageV2;
    const command = { extFields: { e: 'not a number', topic: 'T' } };
    expect(header.field(command, 'queueId')).toBeUndefined();
    expect([header.has(command, 'queueId'), header.has(command, 'topic')]).toEqual([true, false]);
  });

  it('round-trips recorded requests', () => {
    const lines = readFileSync(join(__dirname, '../../remoting/test/data/frames.txt'), 'utf8')
      .split('\n')
      .filter((line) => line.includes('-request-'));
    expect(lines.length).toBeGreaterThan(20);
    for (const line of lines) {
      const bytes = Buffer.from(line.slice(line.lastIndexOf(' ') + 1), 'hex');
      const recorded = decodeFrame(bytes, 0, bytes.length);
      const type = standardRequests.get(recorded.code)!;
      const again = commandOf(type.request(type.header.of(recorded), type.body.of(recorded)));
      expect(type.body.of(again)).toEqual(type.body.of(recorded));
      const written = Object.fromEntries(Object.entries(again.extFields).map(([name, value]) => [name, String(value)]));
      expect({ ...recorded.extFields, ...written }).toMatchObject(recorded.extFields);
      if (type === Requests.SendMessageV2) expect(written).toEqual(recorded.extFields);
    }
  });
});

describe('bodies', () => {
  it('name the invalid member', () => {
    expect(() =>
      Requests.LockBatchMq.body.of(json('{"consumerGroup":"g","clientId":"c","mqSet":[{"brokerName":7}]}')),
    ).toThrow(/mqSet\.0\.brokerName.*string.*7/);
  });

  it('accept the nulls, ordinals and quoted numbers of other clients', () => {
    const sent =
      '{"clientID":"c","producerDataSet":null,"consumerDataSet":[{"groupName":"g","messageModel":1,"subscriptionDataSet":[{"topic":"T","subVersion":"5"}]}]}';
    expect(Requests.Heartbeat.body.of(json(sent))).toMatchObject({
      producerDataSet: [],
      consumerDataSet: [{ messageModel: 'CLUSTERING', subscriptionDataSet: [{ subVersion: 5, subString: '*' }] }],
    });
  });

  it('keep unknown members, and names that objects also have', () => {
    const { brokerAddrTable } = Requests.GetBrokerClusterInfo.response.body.of(
      json('{"brokerAddrTable":{"constructor":{"brokerAddrs":{0:"a:1"},"newer":1}}}'),
    );
    expect(Object.entries(brokerAddrTable)).toMatchObject([['constructor', { brokerAddrs: { 0: 'a:1' }, newer: 1 }]]);
  });

  it('round-trip tables keyed by queue', () => {
    const codec = Requests.InvokeBrokerToResetOffset.response.body;
    const offsetTable = new Map([[{ brokerName: 'b', queueId: 1, topic: 'T' }, 7]]);
    expect(codec.of({ body: codec.encode({ offsetTable }) })).toEqual({ offsetTable });
    expect(codec.of({})).toEqual({ offsetTable: new Map() });
  });
});
