// A LocalCluster with two replicas, a proxy and the security keys of the secure example, and its users and clients.
import { execFileSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { nodeHost, silentLog } from '@batonmq/host';
import { cpuMsOf, processTreeOf, sum } from '../capacity/usage.mjs';
import { Client, Code } from './client.mjs';
import { succeeded, until } from './tally.mjs';

const NAMESRV_PORT = 9876;
export const [MASTER, PROXY, GRPC] = [10911, 8082, 8081].map((port) => `127.0.0.1:${port}`);
export const MASTER_NODE = 'broker-a/1';

/** The keys of the example that only say where the nodes are. */
const TOPOLOGY = /^(?:broker|enableController|controller|namesrv|listenPort|storePath|rocketMQ|remotingAccess)/;
const PROFILES = {
  defaults: () => false,
  acl: (key) => /^(?:auth|innerClient|initAuth)/.test(key),
  secure: (key) => !TOPOLOGY.test(key),
};

/** A host whose connections use these TLS options. */
function hostWith(tls) {
  const host = nodeHost(silentLog);
  const connect = host.network.connect.bind(host.network);
  host.network.connect = (address) => connect({ ...address, tls });
  return host;
}

export class Cluster {
  #directory = mkdtempSync(join(tmpdir(), 'batonmq-limits-'));
  #local;
  #clients = [];
  #passwords = {};
  #tls;

  /** @param build the root of a built checkout  @param profile a key of PROFILES */
  constructor(build, profile) {
    this.build = resolve(build);
    this.profile = profile;
    process.on('exit', () => this.#discard());
  }

  /** @param keys further properties of each node */
  async start(users, keys = {}) {
    execFileSync('sh', [join(this.build, 'deploy/conf/secure/setup.sh')], { cwd: this.#directory, stdio: 'ignore' });
    this.#passwords.admin = /"password":"(\w+)"/.exec(this.#read('namesrv.conf'))[1];
    if (this.profile === 'secure') {
      this.#tls = { ca: this.#read('authority.crt'), cert: this.#read('client.crt'), key: this.#read('client.key') };
    }
    this.admin = new Client(this.target(MASTER, 'admin'));
    const { LocalCluster } = createRequire(import.meta.url)(join(this.build, 'packages/batonmq'));
    this.#local = new LocalCluster({
      directory: this.#directory,
      port: NAMESRV_PORT,
      nameServers: 1,
      brokers: 2,
      proxy: true,
      namesrvProperties: { ...this.#keysOf('namesrv'), ...keys },
      brokerProperties: { flushDiskType: 'ASYNC_FLUSH', ...this.#keysOf('broker-n0'), ...keys },
      proxyProperties: { remotingAccessAddr: '127.0.0.1', ...this.#keysOf('proxy'), ...keys },
      credentials: this.target(MASTER, 'admin').credentials,
      adminHost: this.#tls && hostWith(this.#tls),
    });
    await this.#local.start();
    const { name } = await this.#local.masterNode();
    if (name !== MASTER_NODE) throw new Error(`expected ${MASTER_NODE} to be master, found ${name}`);
    if (this.profile !== 'defaults') for (const user of users) await this.#createUser(user);
    return this;
  }

  /** What a client needs to connect. It can be passed to another thread. */
  target(address, user) {
    const credentials = this.profile === 'defaults' ? undefined : { accessKey: user, secretKey: this.#passwords[user] };
    return { address, credentials, tls: this.#tls };
  }

  connect(address, user, Type = Client) {
    const client = new Type(this.target(address, user));
    this.#clients.push(client);
    return client;
  }

  /** Closes the clients of `connect`. @returns how many connections a server had closed */
  closeClients() {
    const clients = this.#clients.splice(0);
    const disconnections = sum(clients.map((client) => client.disconnections));
    for (const client of clients) client.close();
    return disconnections;
  }

  async createTopic(topic, type) {
    succeeded(await this.admin.createTopic(topic, type));
    succeeded(await this.admin.createGroup(topic));
    const client = this.connect(PROXY, 'admin');
    await until('a route', async () => (await client.route(topic)).code === 0);
  }

  state() {
    return this.#local.groupState();
  }

  /** Includes the processes that a supervisor has started. */
  pidsOf(name) {
    const { pid } = this.#local.node(name);
    return pid === undefined ? [] : processTreeOf(pid);
  }

  pids() {
    return this.#local?.nodes.flatMap(({ name }) => this.pidsOf(name)) ?? [];
  }

  cpuMs(name) {
    return sum(this.pidsOf(name).map(cpuMsOf));
  }

  peakMb(name) {
    const peakKbOf = (pid) => Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]);
    return Math.round(sum(this.pidsOf(name).map(peakKbOf)) / 1024);
  }

  kill(name) {
    for (const pid of this.pidsOf(name)) process.kill(pid, 'SIGKILL');
  }

  async stop() {
    this.closeClients();
    this.admin?.close();
    await this.#local.stop();
    this.#discard();
  }

  #discard() {
    for (const pid of this.pids()) process.kill(pid, 'SIGKILL');
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  #read(name) {
    return readFileSync(join(this.#directory, 'secure', name), 'utf8');
  }

  /** The profile's properties from one of the example's files, with absolute paths. */
  #keysOf(node) {
    const text = this.#read(`${node}.conf`).replaceAll('= secure/', `= ${this.#directory}/secure/`);
    const entries = [...text.matchAll(/^([\w.]+) = (.*)$/gm)].map(([, key, value]) => [key, value]);
    return Object.fromEntries(entries.filter(([key]) => PROFILES[this.profile](key)));
  }

  async #createUser(username) {
    const password = `${username}-password`;
    this.#passwords[username] = password;
    succeeded(await this.admin.call(Code.AUTH_CREATE_USER, { username }, { username, password, userType: 'Normal' }));
    const subject = `User:${username}`;
    const entries = ['Topic', 'Group'].map((type) => ({
      resource: `${type}:${username}*`,
      actions: ['All'],
      decision: 'Allow',
    }));
    succeeded(await this.admin.call(Code.AUTH_CREATE_ACL, { subject }, { subject, policies: [{ entries }] }));
  }
}
