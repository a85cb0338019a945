import { Requests } from '@batonmq/protocol';
import { RemotingServer, ResponseCode, type ExtFields } from '@batonmq/remoting';
import { HEARTBEAT_TIMEOUT_MS, SimulatedNameServer } from './simulated-name-server';

let fixture: SimulatedNameServer;
beforeEach(() => {
  fixture = new SimulatedNameServer();
});

describe('a running name server', () => {
  it('applies no request that its interceptor rejects', async () => {
    const server = await fixture.start({}, { interceptor: () => ({ code: ResponseCode.NO_PERMISSION }) });

    const response = await fixture.register('m', 0);

    expect(response.code).toBe(ResponseCode.NO_PERMISSION);
    expect(server.groups()).toEqual([]);
  });

  it('lists its groups by name, or only those with a topic', async () => {
    const server = await fixture.start();
    await fixture.register('s', 1, { brokerName: 'b' });
    await fixture.register('m', 0, { brokerName: 'a', topics: ['T', 'V'] });
    await fixture.register('n', 0, { brokerName: 'c', clusterName: 'D' });

    expect(server.groups()).toEqual([
      { clusterName: 'C', brokerName: 'a', masterAddress: 'm:10911' },
      { clusterName: 'C', brokerName: 'b', masterAddress: undefined },
      { clusterName: 'D', brokerName: 'c', masterAddress: 'n:10911' },
    ]);
    expect(server.groups('V')).toMatchObject([{ brokerName: 'a' }]);
  });

  it.each([
    ['closes the connection of an expired broker', 'other', 1],
    ['keeps the connection of an expired broker if a live one shares it', 'm', 0],
  ])('%s', async (_rule, liveMachine, lostCount) => {
    const lost = jest.fn();
    fixture.client('m').onConnectionLost(lost);
    await fixture.start();
    await fixture.register('m', 0);
    await fixture.register(liveMachine, 1, { brokerAddr: 'live:1', heartbeatTimeoutMillis: 10 * HEARTBEAT_TIMEOUT_MS });

    await fixture.pass(2 * HEARTBEAT_TIMEOUT_MS);

    expect(await fixture.members()).toEqual({ 1: 'live:1' });
    expect(lost).toHaveBeenCalledTimes(lostCount);
  });
});

describe('a stopped name server', () => {
  it('has closed its port', async () => {
    const server = await fixture.start();

    await fixture.finish(server.stop());

    await expect(fixture.route()).rejects.toMatchObject({ code: 'CONNECT_FAILED' });
  });

  it('no longer removes brokers, neither for the connections that it closed nor for their silence', async () => {
    const server = await fixture.start();
    await fixture.register('m', 0);

    await fixture.finish(server.stop());
    await fixture.pass(2 * HEARTBEAT_TIMEOUT_MS);

    expect(server.groups()).toHaveLength(1);
  });
});

describe('the notice of a new min broker id', () => {
  /** Registers a slave that listens, and then its master. */
  async function masterJoins() {
    const notices: ExtFields[] = [];
    const slave = new RemotingServer(fixture.world.machine('slave', { address: '10.0.0.2' }).boot(), { port: 10911 });
    slave.handle(Requests.NotifyMinBrokerIdChange.code, ({ extFields }) => void notices.push(extFields));
    await fixture.finish(slave.start());

    await fixture.register('s', 1, { brokerAddr: '10.0.0.2:10911' });
    await fixture.register('m', 0);
    await fixture.pass(1000);
    return { slave, notices };
  }

  it('is not sent by default', async () => {
    await fixture.start();

    const { notices } = await masterJoins();

    expect(notices).toEqual([]);
  });

  it('is signed', async () => {
    const header = { Signature: 'signed' };
    await fixture.start({ notifyMinBrokerIdChanged: true }, { sign: (request) => ({ ...request, header }) });

    const { notices } = await masterJoins();

    expect(notices).toEqual([header]);
  });

  it('uses a connection that closes when the name server stops', async () => {
    const server = await fixture.start({ notifyMinBrokerIdChanged: true });
    const { slave } = await masterJoins();
    expect(slave.connectionCount).toBe(1);

    await fixture.finish(server.stop());
    await fixture.pass(1000);

    expect(slave.connectionCount).toBe(0);
  });
});
