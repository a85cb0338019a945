import type { Cancel } from '@batonmq/host';
import { RequestCode } from '@batonmq/remoting';
import type { SimulatedCluster } from '@batonmq/testing';
import type { Reply, WireClient } from './wire-client';

const NAME = 'administered';
const INTERVAL_MS = 700;

/** Their number has no common divisor with that of the replicas, so each replica gets each of them. */
const CHANGES: readonly ((broker: WireClient) => Promise<Reply>)[] = [
  (broker) => broker.createGroup(NAME, { retryMaxTimes: 1 }),
  (broker) => broker.createTopic(NAME, 1),
  (broker) => broker.createGroup(NAME, { retryMaxTimes: 2 }),
  (broker) => broker.createTopic(NAME, 2),
  (broker) => broker.call(RequestCode.DELETE_SUBSCRIPTIONGROUP, { groupName: NAME, cleanOffset: true }),
];

/** A pipeline that knows nothing of an incident: it keeps sending changes to the replicas in turn, and retries none. */
export class Administrator {
  /** The number of changes that have succeeded. */
  confirmed = 0;
  private sent = 0;
  private cancel: Cancel = () => {};

  constructor(
    private readonly cluster: SimulatedCluster,
    private readonly client: WireClient,
  ) {}

  start(): void {
    this.cancel = this.cluster.world.after(INTERVAL_MS, () => {
      void this.changeNext();
      this.start();
    });
  }

  stop(): void {
    this.cancel();
  }

  private async changeNext(): Promise<void> {
    const { brokers } = this.cluster;
    const broker = this.client.to(brokers[this.sent % brokers.length]!.address);
    const change = CHANGES[this.sent % CHANGES.length]!;
    this.sent += 1;
    const { ok } = await change(broker);
    if (ok) this.confirmed += 1;
  }
}
