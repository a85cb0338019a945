import type { Host, Lifecycle } from '@batonmq/host';
import { RemotingClient, RequestCode, signWith, type NearServer } from '@batonmq/remoting';
import type { ClientIdentity } from './access/client-identity';
import { GuardedCalls } from './access/guarded-calls';
import { ownCredentials } from './access/own-credentials';
import { ProxyAccess } from './access/proxy-access';
import type { Call } from './call';
import { heartbeat, notifyClientTermination } from './clients/heartbeat';
import { Sessions } from './clients/sessions';
import { Telemetry } from './clients/telemetry';
import { Brokers } from './cluster/brokers';
import { Catalogue } from './cluster/catalogue';
import { NameServers } from './cluster/name-servers';
import { notReady } from './cluster/readiness';
import { Routes } from './cluster/routes';
import { AckMessage } from './consume/ack-message';
import { ChangeInvisibleDuration } from './consume/change-invisible-duration';
import { Deliveries } from './consume/deliveries';
import { Fates } from './consume/fates';
import { ForwardToDeadLetters } from './consume/forward-to-dead-letters';
import { Offsets } from './consume/offsets';
import { PullMessage } from './consume/pull-message';
import { ReceiveMessage } from './consume/receive-message';
import { Renewals } from './consume/renewals';
import { OperatorRequests } from './operators/operator-requests';
import { Questions } from './operators/questions';
import type { Endpoints } from './proto/messaging.gen';
import type { RemotingPortParts } from './remoting-port/remoting-port';
import { endpointsFor } from './route/endpoints';
import { QueryAssignment } from './route/query-assignment';
import { QueryRoute } from './route/query-route';
import { RecallMessage } from './send/recall-message';
import { SendMessage } from './send/send-message';
import type { ProxySettings } from './settings';
import { EndTransaction } from './transaction/end-transaction';
import { Orphans } from './transaction/orphans';
import { TransactionProducers } from './transaction/transaction-producers';

/** What is asked once and answered once. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any -- each call has its own request
type Answer = (request: any, call: Call) => Promise<object>;
/** What is answered in pieces. */
// eslint-disable-next-line @typescript-eslint/no-explicit-any
type StreamedAnswer = (request: any, call: Call, write: (element: object) => void) => Promise<void>;

const CACHE = { staleMs: 20_000, expiredMs: 300_000, maxEntries: 20_000 };

/** All that clients can ask for, whatever carries their calls. It keeps nothing that a restart would lose. */
export class Messaging implements Lifecycle {
  readonly telemetry: Pick<Telemetry, 'take'>;
  /** Without it nobody needs to sign. */
  readonly identity: ClientIdentity | undefined;
  readonly answers: Readonly<Record<string, Answer>>;
  readonly streamed: Readonly<Record<string, StreamedAnswer>>;
  /** For clients and tools that speak the remoting protocol. */
  readonly remoting: RemotingPortParts;
  private readonly access: ProxyAccess | undefined;
  private readonly client: RemotingClient;
  private readonly brokers: Brokers;
  private readonly sessions: Sessions;
  private readonly renewals: Renewals;
  private readonly transactions: TransactionProducers;
  private readonly receiving: ReceiveMessage;

  /**
   * @param port where clients connect, known once it is open
   * @param near a broker in the same process
   */
  constructor(host: Host, config: ProxySettings, port: () => number, near?: NearServer) {
    this.client = new RemotingClient(host, { near });
    const own = ownCredentials(config);
    const nameServers = new NameServers(this.client, config.namesrvAddr ?? '', own && signWith(host.checksums, own));
    const brokers = (this.brokers = new Brokers(host, this.client, nameServers, own));
    const access = (this.access = own && new ProxyAccess(host, config, brokers));
    this.identity = access?.identity;
    const routes = new Routes(host, nameServers, CACHE);
    const catalogue = new Catalogue(host, brokers, routes, CACHE);
    const sessions = (this.sessions = new Sessions(host, config.channelExpiredTimeout));
    const deliveries = new Deliveries(brokers);
    const fates = new Fates(brokers);
    const renewals = (this.renewals = new Renewals(host, deliveries, fates, config));
    sessions.onLeave(({ clientId }) => void renewals.release(clientId));
    const here = (asked: Endpoints | null | undefined): object =>
      endpointsFor(asked, config, { host: host.machine.address, port: port() });
    const consuming = { deliveries, renewals, fates };
    const shared = { host, config, client: this.client, brokers, routes, catalogue, sessions, ...consuming };
    const transactions = (this.transactions = new TransactionProducers(shared));
    const parts = { ...shared, transactions };
    const orphans = new Orphans({ ...parts, access });
    this.client.handle(
      RequestCode.CHECK_TRANSACTION_STATE,
      (question, { remote }) => void orphans.take(question, remote),
    );
    const offsets = new Offsets(brokers);
    const questions = new Questions(host);
    const operators = new OperatorRequests({ host, brokers, sessions, questions, access });
    this.remoting = { brokers, nameServers, sessions, operators, guard: access?.guard };
    this.receiving = new ReceiveMessage(parts);
    this.telemetry = new Telemetry(host, sessions, catalogue, transactions, questions, config);
    this.answers = {
      QueryRoute: new QueryRoute(routes, catalogue, here).answer,
      Heartbeat: (_request, call) => heartbeat(sessions, call),
      NotifyClientTermination: (_request, call) => notifyClientTermination(sessions, call),
      SendMessage: new SendMessage(parts).answer,
      EndTransaction: new EndTransaction(brokers).answer,
      RecallMessage: new RecallMessage(brokers).answer,
      QueryAssignment: new QueryAssignment(routes, catalogue, here).answer,
      AckMessage: new AckMessage(parts).answer,
      ChangeInvisibleDuration: new ChangeInvisibleDuration(parts).answer,
      ForwardMessageToDeadLetterQueue: new ForwardToDeadLetters(parts).answer,
      GetOffset: offsets.get,
      UpdateOffset: offsets.update,
      QueryOffset: offsets.query,
    };
    this.streamed = { ReceiveMessage: this.receiving.answer, PullMessage: new PullMessage(parts).answer };
    if (access === undefined) return;
    const guarded = new GuardedCalls(access, sessions);
    this.telemetry = guarded.beforeTelemetry(this.telemetry);
    this.answers = guarded.before(this.answers);
    this.streamed = guarded.before(this.streamed);
  }

  /** Why it can serve nobody; undefined when it can. */
  notReady(): Promise<string | undefined> {
    return notReady(this.brokers);
  }

  get clientCount(): number {
    return this.sessions.size;
  }

  async start(): Promise<void> {
    if (this.access !== undefined) await this.access.start();
    this.brokers.start();
    this.sessions.start();
    this.renewals.start();
    this.transactions.start();
  }

  /** Ends the calls that would wait for something to happen. */
  hurry(): void {
    this.receiving.stop();
    this.sessions.stop();
  }

  async stop(): Promise<void> {
    this.hurry();
    await this.renewals.stop();
    this.transactions.stop();
    await this.access?.stop();
    this.brokers.stop();
    await this.client.stop();
  }
}
