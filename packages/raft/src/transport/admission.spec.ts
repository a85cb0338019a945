import { nodeHost, silentLog } from '@batonmq/host';
import { VirtualTime } from '@batonmq/simulator';
import type { Hello } from '../proto/codec';
import { Admission } from './admission';
import { helloTo } from './handshake';
import type { Peer, TransportIdentity } from './transport';

const host = nodeHost(silentLog);
const peers = ['a', 'b', 'c'].map((id, i) => ({ id, address: `127.0.0.1:${i + 1}` }));
const identityOf = (id: string): TransportIdentity => ({ group: 'g', id, peers });

/** Records the queries of b and supplies their responses. */
function asked(respond: (peer: Peer, request: Hello) => Hello) {
  const requests: string[] = [];
  const admission = new Admission(host, async (peer, request) => {
    requests.push(peer.id);
    return respond(peer, request);
  });
  return { admission, requests };
}

it('verifies a ticket once and caches the result', async () => {
  const a = new Admission(host, async () => fail('unexpected query from a'));
  const { admission: b, requests } = asked((_, request) => a.handle(identityOf('a'), request) as Hello);
  const hello = a.hello(identityOf('a'), 'b');
  expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: true, peer: { id: 'a' } });
  expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: true });
  expect(requests).toEqual(['a']);
  expect(await b.authenticate(identityOf('b'), { ...hello, ticket: 'guessed' })).toMatchObject({ accepted: false });
  // The ticket of a for c is not valid at b.
  const toC = a.hello(identityOf('a'), 'c');
  expect(await b.authenticate(identityOf('b'), { ...toC, to: 'b' })).toMatchObject({ accepted: false });
});

it('rejects a flood of forged hellos without querying', async () => {
  const { admission, requests } = asked(() => helloTo(identityOf('a'), 'b'));
  const hello = helloTo(identityOf('a'), 'b');
  const verdicts = await Promise.all(
    Array.from({ length: 1000 }, () => admission.authenticate(identityOf('b'), hello)),
  );
  expect(verdicts.every(({ accepted }) => !accepted)).toBe(true);
  expect(requests.length).toBeLessThan(100);
});

it.each(['a', 'c', 'unknown'])('admits a member while c hangs and forged hellos name %s', async (from) => {
  const a = new Admission(host, async () => fail('unexpected query from a'));
  const query = jest.fn(async ({ id }: Peer, request: Hello) =>
    id === 'a' ? (a.handle(identityOf('a'), request) as Hello) : new Promise<Hello>(() => {}),
  );
  const b = new Admission(host, query);
  const hello = a.hello(identityOf('a'), 'b');
  for (let count = 0; count < 500; count++) {
    void b.authenticate(identityOf('b'), { ...hello, from, ticket: 'forged', peersIndex: 9 });
  }
  expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: true });
  expect(query.mock.calls.length).toBeLessThanOrEqual(2);
});

it('does not accept the response to a query as a ticket', async () => {
  const a = new Admission(host, async () => fail('unexpected query from a'));
  const { admission: b } = asked((_, request) => a.handle(identityOf('a'), request) as Hello);
  const hello = a.hello(identityOf('a'), 'b');
  const ticket = a.handle(identityOf('a'), { ...helloTo(identityOf('b'), 'a'), isQuery: true })?.ticketDigest as string;
  expect(ticket).toHaveLength(40);
  expect(await b.authenticate(identityOf('b'), { ...hello, ticket })).toMatchObject({ accepted: false });
});

/** b verifies the hello of `id` by queries, which only that node answers. */
function calledBy(id: string) {
  const time = new VirtualTime();
  const caller = new Admission(time.host, async () => fail('unexpected query from the caller'));
  const hello = { ...caller.hello(identityOf(id), 'b'), address: 'claimed:1', peersIndex: 9 };
  const response = caller.handle(identityOf(id), { ...helloTo(identityOf('b'), id), isQuery: true }) as Hello;
  const query = jest.fn(async (_: Peer) => response);
  return { time, caller, hello, response, query, b: new Admission(time.host, query) };
}

it('presents the same ticket on each connection, and reveals it in no response', () => {
  const { caller, hello, response } = calledBy('a');

  expect(caller.hello(identityOf('a'), 'b').ticket).toBe(hello.ticket);
  expect(JSON.stringify(response)).not.toContain(hello.ticket);
});

it('verifies a member at its configured address, not at the one that it claims', async () => {
  const { b, hello, query } = calledBy('a');

  expect(await b.authenticate(identityOf('b'), hello)).toEqual({ accepted: true, peer: peers[0] });
  expect(query.mock.calls.map(([peer]) => peer)).toEqual([peers[0]]);
});

it.each([{ from: 'c' }, { group: 'other' }, { ticketDigest: '' }])(
  'rejects a ticket each time that the response has %j',
  async (fields) => {
    const { b, hello, response, query } = calledBy('a');
    query.mockResolvedValue({ ...response, ...fields });

    expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: false });
    expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: false });
    expect(query).toHaveBeenCalledTimes(2);
  },
);

it.each([
  [3, true],
  [4, false],
])('tries a query four times: after %d failures, accepted is %s', async (failures, accepted) => {
  const { time, b, hello, query } = calledBy('a');
  for (let count = 0; count < failures; count++) query.mockRejectedValueOnce(new Error('refused'));

  const verdict = b.authenticate(identityOf('b'), hello);
  for (let count = 0; count < failures; count++) await time.pass(1000);

  expect(await verdict).toMatchObject({ accepted });
});

it('limits the connections that wait for one query', async () => {
  const limit = 1024;
  const { b, hello } = calledBy('a');

  const verdicts = await Promise.all(Array.from({ length: limit + 1 }, () => b.authenticate(identityOf('b'), hello)));

  expect(verdicts.findIndex(({ accepted }) => !accepted)).toBe(limit);
});

describe('an unknown member', () => {
  const x = { id: 'x', address: 'actual:1' };

  it('is verified at its address among the contacts', async () => {
    const { b, hello } = calledBy('x');

    const verdict = await b.authenticate({ ...identityOf('b'), contacts: [...peers, x] }, hello);

    expect(verdict).toEqual({ accepted: true, peer: x, unknownPeerIndex: hello.peersIndex });
  });

  it('is verified at the address from the one member that knows it', async () => {
    const { b, hello, response, query } = calledBy('x');
    query.mockImplementation(async ({ id }) => ({ ...response, from: id, peers: id === 'c' ? [...peers, x] : peers }));

    expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: true, peer: x });
  });

  it('cannot name itself by responding at the address of a member', async () => {
    const { b, hello, response, query } = calledBy('x');
    query.mockResolvedValue({ ...response, peers: [x] });

    expect(await b.authenticate(identityOf('b'), hello)).toMatchObject({ accepted: false });
  });
});
