import { InboundConnections } from './inbound-connections';

const LIMIT = 200;

/** A server at its limit. Connections are named `ip:port`. */
function server() {
  const open = new InboundConnections<string>();
  const closed = new Set<string>();
  let port = 0;
  const connect = (address: string, user?: string): string => {
    if (open.size >= LIMIT) for (const one of open.takeExcess().connections) closed.add(one);
    const remote = `${address}:${++port}`;
    open.add(remote, remote);
    if (user !== undefined) open.identify(remote, user);
    expect(open.size).toBeLessThanOrEqual(LIMIT);
    return remote;
  };
  const many = (count: number, make: (index: number) => string): string[] =>
    Array.from({ length: count }, (_, index) => make(index));
  return { open, connect, many, lost: (all: string[]) => all.filter((one) => closed.has(one)) };
}

describe('inbound connections at the limit', () => {
  it.each([
    ['a user', (): [string, string] => ['10.0.0.1', 'greedy']],
    ['an anonymous peer at the same address', (): [string] => ['10.0.0.1']],
    ['anonymous peers at many addresses', (index: number): [string] => [`10.1.0.${index}`]],
  ])('%s cannot displace other users, an older replica or a client that is logging in', (_, greedy) => {
    const { open, connect, many, lost } = server();
    const flood = (count: number) => many(count, (index) => connect(...(greedy(index) as [string, string?])));
    const before = [connect('10.0.0.1'), ...many(40, () => connect('10.0.0.1', 'shop'))];
    flood(500);
    const slow = connect('10.0.0.1');
    flood(20);
    open.identify(slow, 'shop');
    const after = many(40, () => connect('10.0.0.1', 'shop'));
    flood(500);
    expect(lost([...before, slow, ...after])).toEqual([]);
  });

  it('keeps a replica at another address that connects during an anonymous flood', () => {
    const { connect, many, lost } = server();
    many(300, () => connect('10.0.0.1'));
    const replica = connect('10.0.0.2');
    many(500, () => connect('10.0.0.1'));
    expect(lost([replica])).toEqual([]);
  });

  it('leaves a user most of the connections during an anonymous flood', () => {
    const { connect, many, lost } = server();
    const own = many(170, () => connect('10.0.0.1', 'shop'));
    many(500, () => connect('10.0.0.1'));
    expect(lost(own)).toEqual([]);
  });

  it.each([
    ['::ffff:10.0.0.1:7', '10.0.0.1:7'],
    ['2001:db8::1:7', '[2001:db8::1]:7'],
    ['[::1]:7', '::1:7'],
  ])('knows %s as %s', (accepted, reported) => {
    const open = new InboundConnections<string>();
    open.add('one', accepted);
    open.identify(reported, 'shop');
    expect(open.takeExcess()).toEqual({ holder: 'shop', isUser: true, connections: ['one'] });
  });
});
