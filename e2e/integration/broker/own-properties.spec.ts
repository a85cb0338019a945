import { decodeMessages, encodeBatch, pair } from '@batonmq/message';
import { Requests, SEND_ID_PROPERTY } from '@batonmq/protocol';
import { RequestCode, type OutgoingRequest } from '@batonmq/remoting';
import { OK, TOPIC } from '../support/proxied-run';
import { settle } from '../support/raw-client';
import { A, RelayedCluster, heartbeat, pull, send, topic } from '../support/relayed-cluster';

/** What RocketMQ's producers and brokers put on a plain message. */
const OF_ROCKETMQ = ['UNIQ_KEY', 'KEYS', 'WAIT', 'MSG_REGION', 'TRACE_ON', 'CLUSTER'];
const CLOUD_EVENTS_NAME = /^[a-z0-9]{1,20}$/;

let run: RelayedCluster;
const addressOf = (way: string): string | undefined => {
  if (way === 'a proxy') return run.proxy.nameServer;
  return run.cluster.brokers.find((one) => (one === run.master(A)) === (way === 'the master'))?.address;
};
async function stored() {
  await run.call(heartbeat());
  await run.cluster.world.run(500);
  return decodeMessages(Requests.PullMessage.response.body.of(await run.call(pull(A))));
}

beforeEach(async () => {
  run = await RelayedCluster.start({ replicas: 2 });
});

it.each(['a proxy', 'a slave'])('a send through %s adds only a name that CloudEvents allows', async (way) => {
  await run.call(send(A), addressOf(way));
  const names = (await stored()).flatMap(({ properties }) => [...properties.keys()]);
  expect(names.filter((name) => !OF_ROCKETMQ.includes(name))).toEqual([expect.stringMatching(CLOUD_EVENTS_NAME)]);
});

describe('a send id that an application has copied', () => {
  it.each([
    ['the master', undefined],
    ['a slave', expect.any(String)],
    ['a proxy', expect.any(String)],
  ])('is dropped or replaced, and the message is stored again: through %s', async (way, expected) => {
    const original = send(A);
    await run.call(original);
    const id = (await stored())[0]?.properties.get(SEND_ID_PROPERTY) ?? '';
    const i = String(original.header?.['i']) + pair(SEND_ID_PROPERTY, id);
    await run.call({ ...original, header: { ...original.header, i } }, addressOf(way));

    const ids = (await stored()).map(({ properties }) => properties.get(SEND_ID_PROPERTY));
    expect(ids).toEqual([id, expected]);
    expect(ids[1]).not.toBe(id);
  });

  it('is dropped from the messages of a batch', async () => {
    const entry = { flag: 0, body: Buffer.from('x'), properties: pair(SEND_ID_PROPERTY, 'old') + pair('own', 'kept') };
    const header = { b: topic, e: '0', m: 'true', n: A };
    const batch: OutgoingRequest = { code: RequestCode.SEND_BATCH_MESSAGE, header, body: encodeBatch([entry]) };
    await run.call(batch);
    expect((await stored()).map(({ properties }) => [properties.get('own'), properties.get(SEND_ID_PROPERTY)])).toEqual(
      [['kept', undefined]],
    );
  });

  it('is accepted from a gRPC producer, and no gRPC consumer sees one', async () => {
    const client = run.proxy.client('bridge');
    await settle(run.cluster, client.receive(1));
    const userProperties = { [SEND_ID_PROPERTY]: 'old', own: 'kept' };
    const message = { topic: TOPIC, body: Buffer.from('x'), userProperties, systemProperties: { messageId: 'id' } };
    const { status } = await settle(run.cluster, client.invoke('SendMessage', { messages: [message] }));
    expect(status?.code).toBe(OK);

    const received = (await settle(run.cluster, client.receive(1))).flatMap(({ message }) => message ?? []);
    expect(received).toEqual([expect.objectContaining({ userProperties: { own: 'kept' } })]);
  });
});
