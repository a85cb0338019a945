import { nodeHost, silentLog } from '@batonmq/host';
import { silentLimits } from '@batonmq/host/internals';
import { Pool } from '@batonmq/remoting/internals';
import type { Call } from '../call';
import { Sessions } from '../clients/sessions';
import { mayLackResponse } from './may-lack-response';

/** A client whose telemetry stream is on the connection `first`, and which has received a response on `remote`. */
function received(remote: string) {
  const sessions = new Sessions(nodeHost(silentLog), 1000, new Pool(silentLimits(), 'memory.state', 1 << 20));
  const response = { mayBeLost: false, wasWritten: true, ping: () => 0 };
  const callOn = (connection: string): Call => {
    const call = { clientId: 'c', remote: connection, transport: { trackResponse: () => response } } as unknown as Call;
    sessions.touch(call);
    return call;
  };
  const openStream = (connection: string) => {
    const channel = { isClosed: false };
    sessions.register(callOn(connection), { settings: {}, topics: [], channel } as never);
    return channel;
  };
  const stream = openStream('first');
  return { response, stream, callOn, openStream, isInDoubt: mayLackResponse(sessions, callOn(remote)) };
}

describe('behind a balancer that opens a connection for each call', () => {
  it('trusts a response whose connection has closed, while the client is there', () => {
    const { response, stream, callOn, openStream, isInDoubt } = received('second');
    response.mayBeLost = true;
    expect(isInDoubt()).toBe(false);

    stream.isClosed = true;
    expect(isInDoubt()).toBe(true);
    callOn('third');
    expect(isInDoubt()).toBe(false);
    openStream('fourth');
    expect(isInDoubt()).toBe(false);
  });

  it('doubts a response that was not written completely', () => {
    const { response, isInDoubt } = received('second');
    Object.assign(response, { mayBeLost: true, wasWritten: false });
    expect(isInDoubt()).toBe(true);
  });
});

describe('a client with a connection of its own', () => {
  it('may lack a response after it has moved to another connection', () => {
    const { response, callOn, isInDoubt } = received('first');
    callOn('second');
    response.mayBeLost = true;
    expect(isInDoubt()).toBe(true);
  });

  it('may lack a response on a connection that has replaced a silent one', () => {
    const { response, callOn, openStream, isInDoubt } = received('second');
    response.mayBeLost = true;
    openStream('third');
    callOn('third');
    expect(isInDoubt()).toBe(true);
  });
});
