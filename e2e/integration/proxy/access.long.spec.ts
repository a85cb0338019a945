import { RequestCode, ResponseCode } from '@batonmq/remoting';
import { SecuredProxy } from '../support/secured-proxy';
import { GROUP, TOPIC } from '../support/proxied-run';

const { SUCCESS, NO_PERMISSION } = ResponseCode;
const HALF = 4;
const rule =
  (decision: string) =>
  (resource: string, ...sourceIps: string[]) => ({ resource, actions: ['Pub', 'Sub', 'Get'], decision, sourceIps });
const allow = rule('Allow');
const deny = rule('Deny');
const publishing = { publishing: { topics: [TOPIC] } };
const subscription = { subscription: { group: GROUP, subscriptions: [{ topic: TOPIC }] } };
const header = {
  topic: TOPIC.name,
  queueId: '0',
  consumerGroup: GROUP.name,
  clientId: 'worker',
  msgId: '0'.repeat(32),
};

let at: SecuredProxy;
let worker: ReturnType<SecuredProxy['client']>;
const shown = () => worker.told.filter((command) => command.verifyMessageCommand);

async function start(keys = {}): Promise<void> {
  at = await new SecuredProxy().start(keys);
  await at.user('shop', allow('Topic:Orders'), allow('Group:billing'));
  await at.user('poor');
  worker = at.client('shop', 'worker');
  expect([await worker.send(), await worker.tell(subscription)]).toEqual(['OK', 'OK']);
}

describe('a proxy with access control', () => {
  beforeAll(() => start());

  it.each([105, 203, 307])('requires permission for request %d on port 8080', async (code) => {
    expect(await at.invoke(undefined, { code, header })).toBe(NO_PERMISSION);
    expect(await at.invoke('poor', { code, header })).toBe(NO_PERMISSION);
    expect(await at.invoke('shop', { code, header })).toBe(SUCCESS);
  });

  it('requires read permission on all topics to fetch by commit log offset', async () => {
    const request = { code: RequestCode.CONSUME_MESSAGE_DIRECTLY, header };
    const responses = [await at.invoke(undefined, request), await at.invoke('shop', request)];
    expect({ responses, shown: shown().length }).toEqual({ responses: [NO_PERMISSION, NO_PERMISSION], shown: 0 });
    await at.invoke('cluster', request);
    expect(shown()).toHaveLength(1);
  });

  it('requires permission for the LMQs that a 5.x producer dispatches to', async () => {
    await at.user('chat', allow('Topic:Orders'), allow('Topic:%LMQ%own'));
    const sendTo = (INNER_MULTI_DISPATCH: string) => {
      const systemProperties = { messageId: 'id', messageType: 1, bornTimestamp: { seconds: 1 } };
      const message = {
        topic: TOPIC,
        body: Buffer.from('x'),
        systemProperties,
        userProperties: { INNER_MULTI_DISPATCH },
      };
      return at.client('chat').invoke('SendMessage', { messages: [message] });
    };
    expect([await sendTo('%LMQ%own'), await sendTo('%LMQ%own,%LMQ%other')]).toEqual(['OK', 'FORBIDDEN']);
  });

  it('applies a new permission immediately on both ports', async () => {
    await at.user('late');
    expect(await at.client('late').invoke('QueryRoute', { topic: TOPIC })).toBe('FORBIDDEN');
    await at.user('late', allow('Topic:Orders'));
    expect(await at.client('late').send()).toBe('OK');
    await at.user('late', allow('Group:billing'));
    expect(await at.invoke('late', { code: RequestCode.GET_CONSUMER_CONNECTION_LIST, header })).toBe(SUCCESS);
  });

  it('lets brokers authorize too, so a revoked permission stops sends immediately', async () => {
    await at.user('leaver', allow('Topic:Orders'));
    expect(await at.client('leaver').send()).toBe('OK');
    await at.user('leaver', deny('Topic:Orders'));
    expect(await at.client('leaver').send()).not.toBe('OK');
  });

  describe('with source address rules', () => {
    const request = { code: RequestCode.GET_MAX_OFFSET, header };

    it('does not bypass a deny rule', async () => {
      const { address } = at.clientHost.machine;
      await at.user('banned', allow('Topic:*'), deny('Topic:Orders', address));
      expect(await at.client('banned', 'b', address).send()).toBe('FORBIDDEN');
      expect(await at.invoke('banned', request)).toBe(NO_PERMISSION);
      expect(await at.client('banned').send()).toBe('OK');
    });

    it('does not grant clients the permissions of its own address', async () => {
      await at.user('inside', allow('Topic:Orders', at.proxy.host.machine.address));
      expect(await at.invoke('inside', request)).toBe(NO_PERMISSION);
      expect(await at.client('inside').send()).toBe('FORBIDDEN');
    });

    it('serves a 5.x client that is allowed from its own address only', async () => {
      await at.user('bound', allow('Topic:Orders', '192.0.2.7'));
      expect(await at.client('bound', 'c', '192.0.2.7').send()).toBe('OK');
      expect(await at.client('bound', 'c', '192.0.2.8').send()).toBe('FORBIDDEN');
    });

    it('serves on port 8080 when a rule names the client and the proxy', async () => {
      await at.user('both', allow('Topic:Orders', at.clientHost.machine.address, at.proxy.host.machine.address));
      expect(await at.invoke('both', request)).toBe(SUCCESS);
    });
  });

  it('rejects settings that name unauthorized resources', async () => {
    expect(await at.client('poor').tell(publishing)).toBe('FORBIDDEN');
    expect(await at.client('poor').tell({ subscription: { group: GROUP } })).toBe('FORBIDDEN');
  });

  it('sends transaction checks only to users who currently have publish permission', async () => {
    await at.user('former', allow('Topic:Orders'));
    const owner = at.client('shop');
    const thief = at.client('poor', 'thief');
    const former = at.client('former');
    await former.tell(publishing);
    await at.user('former', deny('Topic:Orders'));
    await owner.tell(publishing);
    await thief.tell({ publishing: { topics: [] } });
    await thief.send(HALF);
    await at.cluster.world.run(10_000);
    await owner.send(HALF);
    const halves = ({ told }: typeof owner) => told.filter((one) => one.recoverOrphanedTransactionCommand).length;
    await at.cluster.until('the owner is asked', 60_000, () => halves(owner) >= 3);
    expect([halves(thief), halves(former)]).toEqual([0, 0]);
  });

  it("prevents a user from replacing or ending another user's session", async () => {
    const other = at.client('poor', 'worker');
    expect(await other.invoke('Heartbeat')).toBe('UNRECOGNIZED_CLIENT_TYPE');
    expect(await other.invoke('NotifyClientTermination')).toBe('UNRECOGNIZED_CLIENT_TYPE');
    expect(await other.tell({ publishing: { topics: [] } })).toBe('OK');
    expect(await other.invoke('NotifyClientTermination')).toBe('OK');
    expect(await worker.invoke('Heartbeat')).toBe('OK');
    expect([await worker.tell(subscription), await worker.invoke('NotifyClientTermination')]).toEqual(['OK', 'OK']);
  });

  it('serves a client whose id another user has registered first', async () => {
    const other = at.client('poor', 'late');
    const late = at.client('shop', 'late');
    expect(await other.tell({ publishing: { topics: [] } })).toBe('OK');
    expect([await late.tell(subscription), await late.send()]).toEqual(['OK', 'OK']);
    expect([await other.invoke('NotifyClientTermination'), await late.invoke('Heartbeat')]).toEqual(['OK', 'OK']);
  });

  it('keeps its users across a failover', async () => {
    at.cluster.kill(at.cluster.master?.name ?? '');
    expect(await worker.send()).toBe('OK');
  });
});

describe('a proxy that delegates authorization to the brokers', () => {
  beforeAll(() => start({ authorizationEnabled: false }));

  it('signs broker requests as the client, never as itself', async () => {
    await at.user('bound', allow('Topic:Other', '192.0.2.1'));
    expect(await at.client('bound').send()).toBe(40300);
    await at.invoke('poor', { code: RequestCode.CONSUME_MESSAGE_DIRECTLY, header });
    expect(shown()).toHaveLength(0);
  });
});

describe('a proxy with plain_acl.yml', () => {
  it("checks the whitelist against the client's address", async () => {
    const whiteList = (address: string) => `globalWhiteRemoteAddresses:\n  - ${address}\n`;
    const request = { code: RequestCode.GET_ROUTEINFO_BY_TOPIC, header };
    at = new SecuredProxy();
    await at.start({ authenticationEnabled: false, aclEnable: true }, whiteList(at.clientHost.machine.address));
    expect(await at.invoke(undefined, request)).toBe(SUCCESS);
    const { files, machine } = at.proxy.host;
    files.replace('/home/conf/plain_acl.yml', whiteList(machine.address));
    await at.cluster.world.run(2000);
    expect(await at.invoke(undefined, request)).toBe(NO_PERMISSION);
  });
});
