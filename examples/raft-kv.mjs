// A replicated key-value store. The three nodes share this process, but communicate over TCP.
import { mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { consoleLog, freePorts, nodeHost } from '@batonmq/host';
import { LevelStorage, RSocketTransport, RaftNode } from '@batonmq/raft';

const encode = (value) => Buffer.from(JSON.stringify(value));

class KeyValueStore {
  values = new Map();

  apply(data) {
    const { key, value } = JSON.parse(data);
    this.values.set(key, value);
    return Buffer.alloc(0);
  }

  snapshot() {
    return encode([...this.values]);
  }

  restore(snapshot) {
    this.values = new Map(JSON.parse(snapshot));
  }
}

const directory = process.argv[2] ?? mkdtempSync(join(tmpdir(), 'raft-kv-'));
const host = nodeHost(consoleLog('error'));
const ports = await freePorts(3);
const peers = ports.map((port, index) => ({ id: `n${index}`, address: `127.0.0.1:${port}` }));
const members = new Map();
for (const [index, { id }] of peers.entries()) {
  const machine = new KeyValueStore();
  const storage = new LevelStorage(join(directory, id));
  const transport = new RSocketTransport(host, { listen: { host: '127.0.0.1', port: ports[index] } });
  const node = new RaftNode({ host, id, group: 'kv', peers, storage, transport, machine });
  await node.start();
  members.set(id, { id, node, machine });
}

/** Runs an idempotent operation on the leader, and retries if the leader changes. */
async function onLeader(operation) {
  for (let attempt = 1; ; attempt++) {
    const { node } = [...members.values()].find((member) => member.node.status().role !== 'stopped');
    try {
      return await operation(members.get(await node.waitForLeader()));
    } catch (error) {
      if (attempt === 100 || !['NOT_LEADER', 'DROPPED', 'TIMEOUT', 'STOPPED'].includes(error.code)) throw error;
      await setTimeout(200);
    }
  }
}

const put = (key, value) => onLeader(({ node }) => node.propose(encode({ key, value })));
const get = (key) => onLeader(({ node, machine }) => node.readIndex().then(() => machine.values.get(key)));

await put('color', 'blue');
await onLeader(({ node }) => node.stop());
console.log(`color after losing the leader: ${await get('color')}`);
for (const { node } of members.values()) await node.stop();
