import { Requests } from '@batonmq/protocol';
import { ResponseCode } from '@batonmq/remoting';
import { commandOf } from '@batonmq/remoting/internals';
import { World } from '@batonmq/simulator';
import { ClientCommands } from '../src/operators/client-commands';
import { OperatorRequests } from '../src/operators/operator-requests';
import { SiblingRequests, type SiblingProxies } from '../src/operators/siblings';
import { AdvertisedRoutes } from '../src/remoting-port/advertised-routes';
import { QueryAssignment } from '../src/route/query-assignment';
import { holdTurns } from './held-turns';

it('asks other workers once at a time per user, in its turns, and without listing consumers', async () => {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const turns = holdTurns(host);
  const handle = jest.fn();
  let serve: Parameters<SiblingProxies['serve']>[0];
  const channel: SiblingProxies = {
    serve: (handler) => (serve = handler),
    invoke: async (query) => [await serve(query)],
  };
  const siblings = new SiblingRequests(host, { hasConsumers: (group) => group === 'a' }, { handle }, channel);
  const answers = Promise.all(['a', 'a', 'b'].map((user) => siblings.haveConsumers(user, user)));
  for (const owners of ['ab', 'ab', 'a', 'a', 'a']) {
    await world.run(1);
    expect(turns.owners.splice(0).join('')).toBe(owners);
    turns.grant();
  }
  expect(await answers).toEqual([true, true, false]);
  expect(handle).not.toHaveBeenCalled();
});

it('rejects the queries for other workers that have waited behind a slow one', async () => {
  const world = new World({ seed: 1 });
  const host = world.machine('proxy').boot();
  const invoke = () => new Promise<[]>((resolve) => void host.timers.after(5000, () => resolve([])));
  const siblings = new SiblingRequests(host, {} as never, {} as never, { serve() {}, invoke });
  const answers = Promise.allSettled([...'aaab'].map((user) => siblings.haveConsumers('g', user)));
  await world.run(20_000);
  expect((await answers).map(({ status }) => status)).toEqual(['fulfilled', 'rejected', 'rejected', 'fulfilled']);
});

it('does not list the product of members and their topics', () => {
  const members = Array.from({ length: 10_001 }, (_, id) => ({
    settings: { subscription: { subscriptions: [{ topic: { name: `t${id}` } }] } },
  }));
  const operators = new OperatorRequests({ sessions: { consumersOf: () => members } } as never);
  const request = commandOf(Requests.GetConsumerConnectionList.request({ consumerGroup: 'g' }));
  expect(() => operators.handle(request)).toThrow('more than 10000 topics');
});

it("continues in the user's turn after a name server's response", async () => {
  const steps: string[] = [];
  const routes = new AdvertisedRoutes({
    clock: { monotonicMs: () => 0 },
    nameServers: { invoke: async () => (steps.push('lookup'), commandOf({ code: ResponseCode.TOPIC_NOT_EXIST })) },
    turnOf: async (user: string) => void steps.push(user),
    hasConsumers: async () => void steps.push('consumers'),
  } as never);
  await routes.route(commandOf(Requests.GetRouteInfoByTopic.request({ topic: '%RETRY%g' })), 'user');
  await routes.clusterInfo('user');
  for (const topic of ['t', 't'.repeat(256)]) await routes.groupsOf(topic, 'user');
  expect(steps).toEqual(['lookup', 'user', 'consumers', 'lookup', 'user', 'lookup', 'user']);
});

it('passes on four queries of a user at a time, and none that has waited too long', async () => {
  let nowMs = 0;
  const invoke = jest.fn(async () => commandOf({ code: ResponseCode.SYSTEM_ERROR }));
  const routes = new AdvertisedRoutes({
    clock: { monotonicMs: () => nowMs },
    nameServers: { invoke },
    turnOf() {},
  } as never);
  const query = (users: string) => Promise.allSettled([...users].map((user) => routes.clusterInfo(user)));
  const timely = query('aaaaaab');
  expect(invoke).toHaveBeenCalledTimes(5);
  await timely;
  expect(invoke).toHaveBeenCalledTimes(7);
  const late = query('aaaaa');
  nowMs = 3001;
  expect((await late).findIndex(({ status }) => status === 'rejected')).toBe(4);
});

it('does not list megabytes of filters', () => {
  const subscriptions = [{ topic: { name: 't' }, expression: { expression: '\u0001'.repeat(1 << 20) } }];
  const members = [{ clientId: 'c', settings: { subscription: { subscriptions } } }];
  const operators = new OperatorRequests({ sessions: { consumersOf: () => members } } as never);
  const request = commandOf(Requests.GetConsumerConnectionList.request({ consumerGroup: 'g' }));
  expect(() => operators.handle(request)).toThrow('take more than');
});

it("lets one user's silent clients hold only half of the pending commands", async () => {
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
  expect(sent.slice(500)).toEqual(['honest', 'hostile']);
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
  const siblings = new SiblingRequests({} as never, {} as never, { handle: jest.fn() }, { serve() {}, invoke });
  await siblings.handle(about('c'), undefined);
  expect(invoke.mock.calls).toMatchObject([[{ about: { extFields: { clientId: 'c' }, body: undefined } }]]);
  expect(() => siblings.handle(about('c'.repeat(40_000)), undefined)).toThrow('the header takes');
});

it('starts no lookup for an invalid assignment query, because nobody would handle its failure', async () => {
  const of = jest.fn();
  const query = new QueryAssignment({ of }, { group: jest.fn() }, jest.fn());
  await expect(query.respond({ topic: { name: 't' } } as never, {} as never)).rejects.toThrow(/group/);
  expect(of).not.toHaveBeenCalled();
});

it('leaves no lookup running after a call has failed', async () => {
  const group = jest.fn();
  const query = new QueryAssignment({ of: () => Promise.reject(new Error('no route')) }, { group }, jest.fn());
  await expect(query.respond({ topic: { name: 't' }, group: { name: 'g' } } as never, {} as never)).rejects.toThrow(
    'no route',
  );
  expect(group).not.toHaveBeenCalled();
});
