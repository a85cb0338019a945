// A name server with a controller, two replicas and a proxy, from the configuration files of the secure example.
import { execFileSync, fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, openSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { cpuMsOf, processTreeOf, sum } from '../capacity/usage.mjs';
import { Client, Code } from './client.mjs';
import { succeeded, until } from './tally.mjs';

export const [MASTER, PROXY, GRPC, CONTROLLER] = [30911, 8080, 8081, 9878].map((port) => `127.0.0.1:${port}`);

/** The keys of the example that only say where the nodes are. */
const TOPOLOGY = /^(?:broker|enableController|controller|namesrv|allAck|listenPort|storePath|rocketMQ|remotingAccess)/;
const ACCESS_CONTROL = /^(?:auth|innerClient|initAuth)/;
const PROFILES = {
  defaults: (line) => TOPOLOGY.test(line),
  acl: (line) => TOPOLOGY.test(line) || ACCESS_CONTROL.test(line),
  secure: () => true,
};

export class Cluster {
  #directory = mkdtempSync(join(tmpdir(), 'batonmq-limits-'));
  #children = new Map();
  #clients = [];
  #passwords = {};
  #tls;

  /** @param build the root of a built checkout  @param profile a key of PROFILES */
  constructor(build, profile) {
    this.build = resolve(build);
    this.profile = profile;
    process.on('exit', () => this.stop());
  }

  /** @param keys further lines for the configuration of each node */
  async start(users, keys = []) {
    execFileSync('sh', [join(this.build, 'deploy/conf/secure/setup.sh')], { cwd: this.#directory, stdio: 'ignore' });
    this.#passwords.admin = /"password":"(\w+)"/.exec(this.#read('namesrv.conf'))[1];
    if (this.profile === 'secure') {
      this.#tls = { ca: this.#read('authority.crt'), cert: this.#read('client.crt'), key: this.#read('client.key') };
    }
    this.admin = new Client(this.target(MASTER, 'admin'));
    await this.#launch('namesrv', 'mqnamesrv', keys);
    await this.#launch('broker-n0', 'mqbroker', keys);
    await until('a master', async () => (await this.admin.createGroup('ready')).code === 0);
    await this.#launch('broker-n1', 'mqbroker', keys);
    await until('two replicas', async () => (await this.state()).syncStateSet?.length === 2);
    if (this.profile !== 'defaults') for (const user of users) await this.#createUser(user);
    await this.#launch('proxy', 'mqproxy', keys);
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

  async state() {
    const client = new Client(this.target(CONTROLLER, 'admin'));
    const { code, body, extFields } = await client.call(Code.CONTROLLER_GET_REPLICA_INFO, { brokerName: 'broker-a' });
    client.close();
    return code === 0 ? { ...JSON.parse(body), masterEpoch: Number(extFields.masterEpoch) } : {};
  }

  /** Includes the processes that a supervisor has started. */
  pidsOf(name) {
    const { pid, exitCode, signalCode } = this.#children.get(name);
    return exitCode === null && signalCode === null ? processTreeOf(pid) : [];
  }

  pids() {
    return [...this.#children.keys()].flatMap((name) => this.pidsOf(name));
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
    this.#children.delete(name);
  }

  stop() {
    this.closeClients();
    this.admin?.close();
    for (const name of this.#children.keys()) this.kill(name);
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 });
  }

  #read(name) {
    return readFileSync(join(this.#directory, 'secure', name), 'utf8');
  }

  async #launch(name, program, keys) {
    const cwd = this.#directory;
    const file = join(this.#directory, `${name}.conf`);
    const lines = this.#read(`${name}.conf`).split('\n').filter(PROFILES[this.profile]);
    writeFileSync(file, [...lines, ...keys].join('\n'));
    const log = openSync(`${file}.log`, 'a');
    const env = { ...process.env, HOME: cwd, BATONMQ_LOG_OUTPUT: 'stderr' };
    const cli = join(this.build, 'packages', program, 'dist/cli.js');
    // In a session of its own, as in production: Linux divides CPU time between sessions first.
    const child = fork(cli, ['-c', file], { detached: true, cwd, env, stdio: ['ignore', log, log, 'ipc'] });
    this.#children.set(name, child);
    const [event] = await Promise.race([once(child, 'message'), once(child, 'exit')]);
    if (event !== 'ready') throw new Error(`${name} did not start:\n${readFileSync(`${file}.log`, 'utf8')}`);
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
