import { Client, credentials } from '@grpc/grpc-js';
import { nodeHost, silentLog } from '@batonmq/host';
import { RemotingClient } from '@batonmq/remoting';
import { GrpcOperations } from './grpc-operations';
import { differencesBetween, type Observation } from './observation';
import type { Operation, Sequence } from './operations';
import { RemotingOperations } from './remoting-operations';
import type { Side } from './sides';
import { Subject } from './subject';

const isGrpc = (operation: Operation): operation is Extract<Operation, { type: `grpc${string}` }> =>
  operation.type.startsWith('grpc');

/** Runs sequences on RocketMQ and on BatonMQ, each on a new topic, and describes where the responses differ. */
export class Comparison {
  /** RocketMQ's responses so far, as `<state> <operation> <code>`. The state is the subject, or `moved`. */
  readonly outcomes = new Set<string>();
  /** The number of operations so far. */
  operations = 0;
  private readonly client = new RemotingClient(nodeHost(silentLog));
  private readonly channels = new Map<Side, Client>();
  private runs = 0;

  constructor(
    private readonly java: Side,
    private readonly ours: Side,
  ) {
    for (const side of [java, ours]) this.channels.set(side, new Client(side.grpc, credentials.createInsecure()));
  }

  async start(): Promise<void> {
    for (const side of [this.java, this.ours]) await Subject.prepare(this.client, side);
  }

  /** @returns lines such as `topic pull header.minOffset: 0, Java -1` */
  async differences(sequence: Sequence): Promise<string[]> {
    this.runs += 1;
    const name = `Topic_${this.runs}_`;
    const [java, ours] = await Promise.all([this.run(this.java, sequence, name), this.run(this.ours, sequence, name)]);
    let state: string = sequence.subject;
    const operations: readonly Operation[] = sequence.operations;
    this.operations += operations.length;
    return operations.flatMap(({ type }, at) => {
      if (type === 'move') state = 'moved';
      this.outcomes.add(`${state} ${type} ${java[at]?.code}`);
      return differencesBetween(java[at] as Observation, ours[at] as Observation).map(
        (line) => `${state} ${type} ${line.replaceAll(name, 'T')}`,
      );
    });
  }

  async stop(): Promise<void> {
    for (const channel of this.channels.values()) channel.close();
    await this.client.stop();
  }

  private async run(side: Side, sequence: Sequence, name: string): Promise<Observation[]> {
    const subject = new Subject(this.client, side, sequence.subject, name);
    await subject.create();
    const remoting = new RemotingOperations(subject);
    const grpc = new GrpcOperations(this.channels.get(side) as Client, subject);
    const observations: Observation[] = [];
    try {
      for (const one of sequence.operations) {
        observations.push(await (isGrpc(one) ? grpc.perform(one) : remoting.perform(one)));
      }
    } finally {
      grpc.close();
    }
    return observations;
  }
}
