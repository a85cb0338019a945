import { nodeHost, silentLog } from '@batonmq/host';
import { Requests } from '@batonmq/protocol';
import { commandOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { ClientCommands } from '../src/operators/client-commands';
import { OperatorRequests } from '../src/operators/operator-requests';
import { SiblingRequests, type SiblingProxies } from '../src/operators/siblings';
import { QueryAssignment } from '../src/route/query-assignment';

it('asks other workers about a group without listing its consumers', async () => {
  const handle = jest.fn();
  let serve: Parameters<SiblingProxies['serve']>[0];
  const channel: SiblingProxies = {
    serve: (handler) => {
      serve = handler;
    },
    invoke: async (query) => [await serve(query)],
  };
  const siblings = new SiblingRequests(
    nodeHost(silentLog),
    { hasConsumers: (group) => group === 'a' },
    { handle },
    channel,
  );
  const answers = Promise.all(['a', 'a', 'b'].map((group) => siblings.haveConsumers(group)));
  expect(await answers).toEqual([true, true, false]);
  expect(handle).not.toHaveBeenCalled();
});

it('does not list the product of members and their topics', () => {
  const members = Array.from({ length: 10_001 }, (_, id) => ({
    settings: { subscription: { subscriptions: [{ topic: { name: `t${id}` } }] } },
  }));
  const operators = new OperatorRequests({ sessions: { consumersOf: () => members } } as never);
  const request = commandOf(Requests.GetConsumerConnectionList.request({ consumerGroup: 'g' }));
  expect(() => operators.handle(request)).toThrow('more than 10000 topics');
});

it('does not list megabytes of filters', () => {
  const subscriptions = [{ topic: { name: 't' }, expression: { expression: '\u0001'.repeat(1 << 20) } }];
  const members = [{ clientId: 'c', settings: { subscription: { subscriptions } } }];
  const operators = new OperatorRequests({ sessions: { consumersOf: () => members } } as never);
  const request = commandOf(Requests.GetConsumerConnectionList.request({ consumerGroup: 'g' }));
  expect(() => operators.handle(request)).toThrow('take more than');
});

it("lets one user's silent clients hold only most of the pending commands", async () => {
  const world = new World({ seed: 1 });
  const commands = new ClientCommands(world.machine('proxy').boot());
  const sent: string[] = [];
  const invoke = (accessKey: string): void => {
    const session = { credentials: { accessKey }, channel: { send: () => sent.push(accessKey) > 0 } };
    commands.invoke(session as never, () => ({})).catch(() => {});
  };
  for (let count = 0; count < 1000; count++) invoke('hostile');
  invoke('honest');
  await world.run(6000);
  invoke('hostile');
  expect(sent.slice(875)).toEqual(['honest', 'hostile']);
});

it('sends other workers no bodies, large headers or large reports', async () => {
  const session = { settings: { clientProperties: { p: '\u0001'.repeat(1 << 20) } } };
  const operators = new OperatorRequests({ sessions: { consumer: () => session } } as never);
  const about = (clientId: string) =>
    commandOf({
      ...Requests.GetConsumerRunningInfo.request({ consumerGroup: 'g', clientId, jstackEnable: false }),
      body: Buffer.alloc(1),
    });
  await expect(operators.handle(about('c'))).rejects.toThrow("the client's report takes");

  const invoke = jest.fn(async (_: object) => []);
  const siblings = new SiblingRequests(nodeHost(silentLog), {} as never, { handle: jest.fn() }, { serve() {}, invoke });
  await siblings.handle(about('c'));
  expect(invoke.mock.calls).toMatchObject([[{ about: { extFields: { clientId: 'c' }, body: undefined } }]]);
  expect(() => siblings.handle(about('c'.repeat(40_000)))).toThrow('the header takes');
});

it('starts no lookup for an invalid assignment query, because nobody would handle its failure', async () => {
  const of = jest.fn();
  const query = new QueryAssignment({} as never, { of }, { group: jest.fn() }, jest.fn());
  await expect(query.respond({ topic: { name: 't' } } as never)).rejects.toThrow(/group/);
  expect(of).not.toHaveBeenCalled();
});

it('leaves no lookup running after a call has failed', async () => {
  const group = jest.fn();
  const query = new QueryAssignment(
    {} as never,
    { of: () => Promise.reject(new Error('no route')) },
    { group },
    jest.fn(),
  );
  await expect(query.respond({ topic: { name: 't' }, group: { name: 'g' } } as never)).rejects.toThrow('no route');
  expect(group).not.toHaveBeenCalled();
});

it.each([
  ['adds up the logs of all workers', false, 2],
  ['reports its own log if another worker hangs', true, 1],
])('%s', async (_, hangs, count) => {
  const host = nodeHost(silentLog);
  host.log.error({}, 'failed');
  let handler: Parameters<SiblingProxies['serve']>[0];
  const requests = new SiblingRequests(
    host,
    { hasConsumers: () => false },
    { handle: () => undefined },
    {
      serve: (given) => {
        handler = given;
      },
      invoke: (query) => (hangs ? new Promise(() => {}) : Promise.all([handler(query)])),
    },
  );
  expect((await requests.diagnostics()).log).toMatchObject([{ text: 'failed', count }]);
});
