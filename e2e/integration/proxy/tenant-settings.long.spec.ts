import { RequestCode, ResponseCode, type OutgoingRequest } from '@batonmq/remoting';
import { SecuredProxy } from '../support/secured-proxy';

const { SUCCESS } = ResponseCode;
const QUEUES = { readQueueNums: 1, writeQueueNums: 1, perm: 6 };
const MARK = '<value>';
/** As JSON text, because `JSON.stringify` cannot write all of them. */
const ODD_VALUES = [
  'null',
  'true',
  '-1',
  '0.5',
  '2147483648',
  '1e400',
  '9007199254740993',
  '""',
  '"\\ud800\\u0000"',
  '[]',
  '[null]',
  '{"__proto__":{"a":1}}',
  '{"\\u0024ref":"$"}',
  '{"-1":[{}]}',
  `${'['.repeat(126)}${']'.repeat(126)}`,
];

/** Copies of a value, in each of which one member, at any depth, is `MARK`. */
function markedCopies(value: unknown): unknown[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, member]) =>
    [MARK, ...markedCopies(member)].map((marked) =>
      Object.assign(Array.isArray(value) ? [] : {}, value, { [key]: marked }),
    ),
  );
}

/** The requests that store settings, for the name `hostile-name`. */
const templates = (bname: string): [code: number, body: object][] => [
  [
    RequestCode.UPDATE_AND_CREATE_SUBSCRIPTIONGROUP,
    {
      groupName: 'hostile-name',
      retryQueueNums: 1,
      retryMaxTimes: 1,
      brokerId: 0,
      groupSysFlag: 0,
      other: 0,
      attributes: {},
      subscriptionDataSet: [],
      groupRetryPolicy: { type: 'CUSTOMIZED', customizedRetryPolicy: {} },
    },
  ],
  [
    RequestCode.UPDATE_AND_CREATE_TOPIC_LIST,
    {
      topicConfigList: [
        {
          topicName: 'hostile-name',
          ...QUEUES,
          topicFilterType: 'SINGLE_TAG',
          topicSysFlag: 0,
          attributes: {},
          other: 0,
        },
      ],
    },
  ],
  [
    RequestCode.UPDATE_AND_CREATE_STATIC_TOPIC,
    {
      topic: 'hostile-name',
      bname,
      totalQueues: 1,
      epoch: 1,
      scope: 's',
      currIdMap: {},
      other: 0,
      hostedQueues: { 0: [{ bname, gen: 0, queueId: 0, logicOffset: 0, startOffset: 0, endOffset: -1 }] },
    },
  ],
];

it("serves other tenants after restarts, whatever one tenant's topics and groups are set to", async () => {
  const at = await new SecuredProxy({}).start();
  const { cluster } = at;
  const invoke = (user: string, request: OutgoingRequest) => at.invoke(user, request, cluster.master?.address);
  const header = (topic: string) => ({ topic, defaultTopic: 'TBW102', ...QUEUES });
  for (const user of ['honest', 'hostile']) {
    const resources = [`Topic:${user}*`, `Group:${user}*`];
    await at.user(user, ...resources.map((resource) => ({ resource, actions: ['All'], decision: 'Allow' })));
  }
  await invoke('honest', { code: RequestCode.UPDATE_AND_CREATE_TOPIC, header: header('honest') });

  let count = 0;
  const accepted = new Set<number>();
  for (const [code, template] of templates(cluster.master!.service!.core.config.brokerName)) {
    for (const copy of markedCopies(template)) {
      for (const value of ODD_VALUES) {
        const name = `hostile-${count++}`;
        const body = Buffer.from(
          JSON.stringify(copy)
            .replace(`"${MARK}"`, () => value)
            .replace('hostile-name', name),
        );
        if ((await invoke('hostile', { code, header: header(name), body })) === SUCCESS) accepted.add(code);
      }
    }
  }
  expect(accepted.size).toBe(3);

  // The first start writes the files from the journal, and the second reads them.
  for (let starts = 0; starts < 2; starts += 1) {
    for (const { name } of [...cluster.brokers, { name: 'namesrv-1' }]) cluster.restart(name);
    await cluster.world.run(15_000);
  }
  const route = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header: { topic: 'honest' } };
  expect(await at.invoke('cluster', route, cluster.namesrvAddress)).toBe(SUCCESS);
  const fields = { a: 'p', b: 'honest', c: 'TBW102', d: 1, e: 0, f: 0, g: 1, h: 0, i: '' };
  const send = { code: RequestCode.SEND_MESSAGE_V2, header: fields, body: Buffer.alloc(1) };
  expect(await invoke('honest', send)).toBe(SUCCESS);
  expect(cluster.brokers.filter(({ service }) => service?.core.topics.get('honest') === undefined)).toEqual([]);
});
