// A name server with an embedded controller, and a replica group that switches its master.
// In production, run three name servers with the same `peers`, and each server on its own machine.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { Admin } from '@batonmq/admin';
import { Producer, PullConsumer } from '@batonmq/client';
import { freePorts } from '@batonmq/host';
import { startBroker, startNameServer } from 'batonmq';

const directory = process.argv[2] ?? mkdtempSync(join(tmpdir(), 'name-server-'));
const controllers = `127.0.0.1:${await freePorts(1)}`;
const nameServer = await startNameServer({ directory, port: 0, controller: { id: 'n0', peers: { n0: controllers } } });
const { nameServers } = nameServer;

const first = await startBroker({ directory: join(directory, 'a1'), port: 0, nameServers, controllers });
const second = await startBroker({ directory: join(directory, 'a2'), port: 0, nameServers, controllers });

const producer = new Producer({ nameServers, sendTimeoutMs: 60_000 });
await producer.send({ topic: 'orders', orderKey: 'k', body: 'before the switch' });

// The master can stop safely once the slave is in sync.
const admin = new Admin({ nameServers, controllers });
while ((await admin.stopRisks(first.address)).length > 0) await setTimeout(100);
await first.stop();
await producer.send({ topic: 'orders', orderKey: 'k', body: 'after the switch' });

for await (const { body } of new PullConsumer({ nameServers, group: 'audit', topic: 'orders' })) {
  console.log(String(body));
  if (String(body) === 'after the switch') break;
}
for (const component of [producer, admin, second, nameServer]) await component.stop();
