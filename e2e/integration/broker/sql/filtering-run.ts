import type { Broker } from '@batonmq/broker';
import { Consumer, Producer } from '@batonmq/client';
import { SimulatedCluster } from '@batonmq/testing';

const TOPIC = 'Prices';
const PAUSE_MS = 15;

/** Each group's SQL filter and the equivalent predicate. The last group joins halfway. */
const GROUPS = {
  dear: { sql: 'price >= 60', wants: (price: number) => price >= 60 },
  odd: {
    sql: 'price < 10 OR price = 55 OR price = 77',
    wants: (price: number) => price < 10 || price === 55 || price === 77,
  },
  late: { sql: 'price BETWEEN 40 AND 59', wants: (price: number) => price >= 40 && price <= 59 },
} as const;

/** Missing and unexpected deliveries, as `group: price`. */
export interface FilteringRun {
  readonly sent: number;
  readonly missing: readonly string[];
  readonly unwanted: readonly string[];
}

/** Runs three groups with SQL filters while brokers are killed. */
export async function runFiltering(seed: number, mutate?: (broker: Broker) => void): Promise<FilteringRun> {
  const brokerProperties = { enablePropertyFilter: 'true' };
  const cluster = new SimulatedCluster({ seed, controllers: 1, brokerProperties });
  if (mutate !== undefined) for (const node of cluster.brokers) node.onCreated(mutate);
  const { world } = cluster;
  await cluster.start();
  await cluster.createTopic(TOPIC, 4);
  const nameServers = cluster.namesrvAddress;

  const got = new Map<string, Set<string>>();
  const unwanted: string[] = [];
  const join = (group: keyof typeof GROUPS): void => {
    const { sql, wants } = GROUPS[group];
    const bodies = new Set<string>();
    got.set(group, bodies);
    void new Consumer(
      { host: cluster.client(group), nameServers, group, topic: TOPIC, subscription: { sql } },
      ({ body, properties }) => {
        bodies.add(String(body));
        if (!wants(Number(properties.get('price')))) unwanted.push(`${group}: ${properties.get('price')}`);
      },
    ).start();
  };
  join('dear');
  join('odd');

  const sent = new Map<string, number>();
  const producer = new Producer({ host: cluster.client('producer'), nameServers });
  let count = 0;
  let over = false;
  const send = (): void => {
    if (over) return;
    const body = `m${count++}`;
    const price = Math.floor(world.random.next() * 100);
    void producer
      .send({ topic: TOPIC, body, properties: { price: String(price) } })
      .then(
        () => void sent.set(body, price),
        () => undefined,
      )
      .finally(() => world.after(PAUSE_MS, send));
  };
  send();

  for (let round = 0; round < 2; round++) {
    await world.run(1000 + Math.floor(world.random.next() * 2000));
    const former = cluster.master?.name ?? '';
    const epoch = cluster.groupState()?.masterEpoch ?? 0;
    cluster.kill(former);
    await cluster.until('another master', 60_000, () => (cluster.groupState()?.masterEpoch ?? 0) > epoch);
    cluster.restart(former);
    await cluster.until('the group is complete', 60_000, () => cluster.isComplete());
    if (round === 0) join('late');
  }
  await world.run(1000);
  over = true;

  const missing = (): string[] =>
    Object.entries(GROUPS).flatMap(([group, { wants }]) =>
      [...sent]
        .filter(([body, price]) => wants(price) && !got.get(group)?.has(body))
        .map(([, price]) => `${group}: ${price}`),
    );
  await world.run(60_000, () => missing().length === 0);
  return { sent: sent.size, missing: missing(), unwanted };
}
