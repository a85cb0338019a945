import { execFileSync } from 'node:child_process';
import { connect, createServer } from 'node:net';

const PORT = 9870;

/**
 * Creates a network that supports partitions: one namespace per member on a bridge, or in-process TCP proxies if
 * namespaces are unavailable or `proxies` is set.
 */
export async function makeNetwork(count, { proxies = false } = {}) {
  if (!proxies) {
    try {
      return new Namespaces(count);
    } catch (error) {
      console.error(`no network namespaces (${String(error.message).split('\n')[0]}): partitions are made by proxies`);
    }
  }
  return Proxies.make(count);
}

const run = (command, ...args) => execFileSync(command, args, { stdio: ['ignore', 'pipe', 'pipe'] });
const ip = (...args) => run('ip', ...args);
const quietly = (...command) => {
  try {
    run(...command);
  } catch {
    // It was not there.
  }
};
/** A zero-length qdisc, which drops every packet. */
const DROP_ALL = ['root', 'pfifo', 'limit', '0'];
/** An unassigned MAC address. */
const UNUSED_MAC = '02:00:00:00:00:01';

/** Needs the right to make network namespaces. This process is on the bridge too. */
export class Namespaces {
  kind = 'namespaces';
  #bridge = `bmq${process.pid}`;
  #subnet = `10.77.${process.pid % 250}`;
  #count;

  constructor(count) {
    this.#count = count;
    try {
      ip('link', 'add', this.#bridge, 'type', 'bridge');
      ip('addr', 'add', `${this.hostAddress}/24`, 'dev', this.#bridge);
      ip('link', 'set', this.#bridge, 'up');
      for (let i = 0; i < count; i++) this.#add(i);
    } catch (error) {
      this.remove();
      throw error;
    }
  }

  #name(i) {
    return `bmq${process.pid}n${i}`;
  }

  #add(i) {
    const name = this.#name(i);
    ip('netns', 'add', name);
    ip('link', 'add', name, 'type', 'veth', 'peer', 'name', 'eth0', 'netns', name);
    ip('link', 'set', name, 'master', this.#bridge, 'up');
    ip('-n', name, 'addr', 'add', `${this.hostOf(i)}/24`, 'dev', 'eth0');
    ip('-n', name, 'link', 'set', 'eth0', 'up');
    ip('-n', name, 'link', 'set', 'lo', 'up');
  }

  /** The host's address on the bridge. */
  get hostAddress() {
    return `${this.#subnet}.254`;
  }

  hostOf(i) {
    return `${this.#subnet}.${i + 1}`;
  }

  peersOf() {
    return Array.from({ length: this.#count }, (_, i) => ({ id: `n${i}`, address: `${this.hostOf(i)}:${PORT}` }));
  }

  listenOf() {
    return { host: '0.0.0.0', port: PORT };
  }

  /** The command that runs `args` in member i's namespace. */
  commandOf(i, args) {
    return ['ip', ['netns', 'exec', this.#name(i), ...args]];
  }

  /**
   * Partitions member i: in both directions, outbound only (mute), inbound only (deaf), or only from the other members
   * while clients still reach it (members).
   */
  cut(i, way = 'both') {
    const name = this.#name(i);
    if (way === 'both') {
      ip('link', 'set', name, 'down');
    } else if (way === 'members') {
      for (const { from, to } of this.#waysOf(i)) {
        ip('-n', from, 'neigh', 'replace', to, 'lladdr', UNUSED_MAC, 'dev', 'eth0', 'nud', 'permanent');
      }
    } else if (way === 'mute') {
      ip('netns', 'exec', name, 'tc', 'qdisc', 'replace', 'dev', 'eth0', ...DROP_ALL);
    } else {
      run('tc', 'qdisc', 'replace', 'dev', name, ...DROP_ALL);
    }
  }

  /** Ends the partition. Packets were dropped, but connections stay open. */
  heal(i) {
    const name = this.#name(i);
    ip('link', 'set', name, 'up');
    quietly('ip', 'netns', 'exec', name, 'tc', 'qdisc', 'del', 'dev', 'eth0', 'root');
    quietly('tc', 'qdisc', 'del', 'dev', name, 'root');
    for (const { from, to } of this.#waysOf(i)) quietly('ip', '-n', from, 'neigh', 'del', to, 'dev', 'eth0');
  }

  /** Both directions between i and each other member, as names of namespaces and addresses. */
  #waysOf(i) {
    const others = Array.from({ length: this.#count }, (_, other) => other).filter((other) => other !== i);
    return others.flatMap((other) => [
      { from: this.#name(i), to: this.hostOf(other) },
      { from: this.#name(other), to: this.hostOf(i) },
    ]);
  }

  remove() {
    for (let i = 0; i < this.#count; i++) {
      quietly('ip', 'link', 'del', this.#name(i));
      quietly('ip', 'netns', 'del', this.#name(i));
    }
    quietly('ip', 'link', 'del', this.#bridge);
  }
}

/** Direct loopback connections, for runs without partitions. */
export class Loopback {
  #ports;

  static async make(count) {
    const network = new Loopback();
    network.#ports = await Promise.all(Array.from({ length: count }, freePort));
    return network;
  }

  peersOf() {
    return this.#ports.map((port, i) => ({ id: `n${i}`, address: `127.0.0.1:${port}` }));
  }

  listenOf(i) {
    return { host: '127.0.0.1', port: this.#ports[i] };
  }

  commandOf(_, args) {
    return [args[0], args.slice(1)];
  }

  remove() {}
}

class Proxies {
  kind = 'proxies';
  #ports = [];
  /** `from:to` to the port of the proxy between them. */
  #between = new Map();
  #servers = [];
  #sockets = new Set();
  #cut = new Set();

  static async make(count) {
    const network = new Proxies();
    for (let i = 0; i < count; i++) network.#ports.push(await freePort());
    for (let from = 0; from < count; from++) {
      for (let to = 0; to < count; to++) if (from !== to) await network.#proxy(from, to);
    }
    return network;
  }

  async #proxy(from, to) {
    const server = createServer((client) => {
      if (this.#isCut(from, to)) return client.destroy();
      const upstream = connect(this.#ports[to], '127.0.0.1');
      const pair = { from, to, ends: [client, upstream] };
      this.#sockets.add(pair);
      const close = () => {
        client.destroy();
        upstream.destroy();
        this.#sockets.delete(pair);
      };
      for (const [one, other] of [pair.ends, [upstream, client]]) {
        one.setNoDelay(true);
        one.on('error', close);
        one.on('close', close);
        one.pipe(other);
      }
    });
    await new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(undefined)));
    this.#servers.push(server);
    this.#between.set(`${from}:${to}`, /** @type {import('node:net').AddressInfo} */ (server.address()).port);
  }

  #isCut(from, to) {
    return this.#cut.has(from) || this.#cut.has(to);
  }

  peersOf(i) {
    return this.#ports.map((port, to) => {
      return { id: `n${to}`, address: `127.0.0.1:${to === i ? port : this.#between.get(`${i}:${to}`)}` };
    });
  }

  listenOf(i) {
    return { host: '127.0.0.1', port: this.#ports[i] };
  }

  commandOf(_, args) {
    return [args[0], args.slice(1)];
  }

  cut(i, way = 'both') {
    this.#cut.add(i);
    for (const { from, to, ends } of this.#sockets) {
      if (from !== i && to !== i) continue;
      const [own, other] = from === i ? ends : [...ends].reverse(); // `own` carries the data sent by member i
      if (way !== 'deaf') own.pause();
      if (way !== 'mute') other.pause();
    }
  }

  /** Closes the partitioned connections, discarding buffered data. */
  heal(i) {
    for (const { from, to, ends } of this.#sockets) {
      if (from === i || to === i) for (const end of ends) end.destroy();
    }
    this.#cut.delete(i);
  }

  remove() {
    for (const server of this.#servers) server.close();
    for (const { ends } of this.#sockets) for (const end of ends) end.destroy();
  }
}

async function freePort() {
  const server = createServer();
  await new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(undefined)));
  const { port } = /** @type {import('node:net').AddressInfo} */ (server.address());
  await new Promise((resolve) => server.close(resolve));
  return port;
}
