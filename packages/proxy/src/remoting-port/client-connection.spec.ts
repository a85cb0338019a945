import { RequestCode, ResponseCode, type Peer, type RemotingCommand, type Response } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { ClientConnection } from './client-connection';

const JAVA_4 = 400;
const JAVA_5 = 500;

/** A connection that had one long poll when the proxy began to stop. */
function draining(version: number) {
  const codes: number[] = [];
  const peer = {
    closed: false,
    close: () => {
      peer.closed = true;
    },
    respond: (_request: RemotingCommand, { code }: Response) => codes.push(code),
  };
  const connection = new ClientConnection(peer as unknown as Peer, () => false, jest.fn());
  const request = (code: number): void => {
    const command: RemotingCommand = { ...commandOf({ code }), language: 'JAVA', version };
    void connection.serve(command, code === RequestCode.PULL_MESSAGE, () => new Promise(() => {}));
  };
  request(RequestCode.PULL_MESSAGE);
  connection.drain();
  return { connection, peer, codes, request };
}

it('responds to a send that has crossed its GO_AWAY, and closes when the draining ends', () => {
  const { connection, peer, codes, request } = draining(JAVA_5);
  expect(peer.closed).toBe(false);
  request(RequestCode.SEND_MESSAGE);
  expect(codes).toEqual([ResponseCode.GO_AWAY, ResponseCode.GO_AWAY]);
  connection.rejectNewRequests();
  expect(peer.closed).toBe(true);
});

it('closes at once for a client that does not understand GO_AWAY', () => {
  expect(draining(JAVA_4).peer.closed).toBe(true);
});
