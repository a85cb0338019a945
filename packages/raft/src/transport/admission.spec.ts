import { nodeHost, silentLog } from '@batonmq/host';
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
