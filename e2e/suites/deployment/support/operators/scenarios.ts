/** The letter is the replica group: `a1` and `a2` are replicas of broker-a. */
export type Replica = 'a1' | 'a2' | 'b1';

/** One action of an operator or an application. Several replicas are handled one after the other. */
export type Step =
  /** Waits until each replica is in sync. */
  | readonly ['start', ...Replica[]]
  /** Waits only until each replica's process responds. */
  | readonly ['launch', ...Replica[]]
  | readonly ['stop', ...Replica[]]
  /** Creates the topic and the consumer group on all masters. */
  | readonly ['create']
  /** Sends 1.2 MB, which is more than one log file, to each writable group. */
  | readonly ['send', batch: string]
  /** Runs the consumer until it has the end of the latest batch. */
  | readonly ['consume']
  /** Replaces one store with another. A copy between two replicas leaves out the identity. */
  | readonly ['copy store', from: Replica | 'backup', to: Replica | 'backup']
  | readonly ['copy tables', from: Replica, to: Replica]
  /** Deletes the files whose paths within the store match. */
  | readonly ['delete', files: RegExp, ...Replica[]]
  | readonly ['make read-only', Replica]
  /** Starts another name server, makes it the brokers' `namesrvAddr`, and points all clients to it. */
  | readonly ['change name server'];

/** After its steps, every running replica must be in sync, and a further batch must be sent and consumed. */
export interface Scenario {
  readonly name: string;
  /** They begin with a1 running, and the topic and the consumer group created. */
  readonly steps: readonly Step[];
  /** The batches of which the consumer never gets some messages. Those of `java` were recorded with RocketMQ 5.5.0. */
  readonly lost: Readonly<Record<'batonmq' | 'java', readonly string[]>>;
  /**
   * Where BatonMQ waits for the operator: how the kind of the doctor's finding begins, whose first command the suite
   * then runs.
   */
  readonly refusal?: { readonly kind: string; readonly description: string };
}

const NOTHING = { batonmq: [], java: [] };

export const SCENARIOS: readonly Scenario[] = [
  {
    name: 'Add a group with copies of `topics.json` and `subscriptionGroup.json` of a running broker',
    steps: [
      ['send', 'earlier'],
      ['copy tables', 'a1', 'b1'],
      ['start', 'b1'],
    ],
    lost: NOTHING,
  },
  {
    name: 'Make a group read-only, drain it and stop it',
    steps: [['start', 'b1'], ['create'], ['send', 'earlier'], ['make read-only', 'a1'], ['consume'], ['stop', 'a1']],
    lost: NOTHING,
  },
  {
    name: 'Add a replica from a copy of the store, and remove the original',
    steps: [
      ['send', 'earlier'],
      ['stop', 'a1'],
      ['copy store', 'a1', 'a2'],
      ['start', 'a1', 'a2'],
      ['stop', 'a1'],
    ],
    lost: NOTHING,
  },
  {
    name: 'Free the disks by deleting the oldest log file of both stopped replicas',
    steps: [
      ['start', 'a2'],
      ['send', 'deleted'],
      ['send', 'kept'],
      ['stop', 'a2', 'a1'],
      ['delete', /^commitlog.0{20}$/, 'a1', 'a2'],
      ['start', 'a1', 'a2'],
    ],
    lost: { batonmq: ['deleted'], java: ['deleted'] },
  },
  {
    name: 'Delete the offset files of the only replica',
    steps: [
      ['send', 'consumed'],
      ['consume'],
      ['send', 'waiting'],
      ['stop', 'a1'],
      ['delete', /^config.consumerOffset\.json/, 'a1'],
      ['start', 'a1'],
    ],
    lost: NOTHING,
  },
  {
    name: 'Restore the only replica from a backup',
    steps: [
      ['send', 'saved'],
      ['stop', 'a1'],
      ['copy store', 'a1', 'backup'],
      ['start', 'a1'],
      ['send', 'newer'],
      ['stop', 'a1'],
      ['copy store', 'backup', 'a1'],
      ['launch', 'a1'],
    ],
    lost: { batonmq: ['newer'], java: ['newer'] },
  },
  {
    name: 'Restore the master from a backup while its stopped slave has newer messages',
    steps: [
      ['send', 'saved'],
      ['stop', 'a1'],
      ['copy store', 'a1', 'backup'],
      ['start', 'a1', 'a2'],
      ['send', 'newer'],
      ['stop', 'a2', 'a1'],
      ['copy store', 'backup', 'a1'],
      ['launch', 'a1', 'a2'],
    ],
    lost: { batonmq: [], java: ['newer'] },
    refusal: {
      kind: 'stale-',
      description:
        'elects no master, so as not to lose the newer messages, until `mqadmin electMaster --unclean` elects the slave',
    },
  },
  {
    name: 'Change the name server with `updateBrokerConfig -k namesrvAddr`',
    steps: [['send', 'earlier'], ['change name server']],
    lost: NOTHING,
  },
];
