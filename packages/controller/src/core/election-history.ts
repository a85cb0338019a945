import { hasFinalMaster, type ReplicaGroupState } from './replica-group-state';
import type { Command, Observation } from './command';
import { electionRecord, MAX_LISTED, outageRecord, type ElectionRecord, type Vacancy } from './election-record';
import type { Event } from './event';
import type { LiveView } from './live-view';
import { RecentRecords, type RecordFilter } from './recent-records';
import { syncStateChanges, type SyncStateChange } from './sync-state-change';

/** The JSON form of the history. */
export interface StoredHistory {
  readonly elections: readonly ElectionRecord[];
  readonly syncStateChanges: readonly SyncStateChange[];
  readonly vacancies: readonly (readonly [brokerName: string, Vacancy])[];
}

type TruncationReport = Extract<Observation, { kind: 'truncation' }>;

/**
 * What happened to each group: elections, outages and changes of the SyncStateSet. Part of the replicated state, but no
 * decision about a group reads it.
 *
 * A vacancy is the time in which a group has no serving master. It can span an outage and several elections. Their
 * records share its start, `sinceMs`, and receive their `untilMs` when it ends.
 */
export class ElectionHistory {
  private readonly elections: RecentRecords<ElectionRecord>;
  /** Separate, so that an unstable slave does not displace the elections. */
  private readonly changes: RecentRecords<SyncStateChange>;
  /** By broker name. Not evicted with the records, or an outage would be recorded again and again. */
  private readonly vacancies: Map<string, Vacancy>;

  constructor(stored: Partial<StoredHistory> = {}) {
    this.elections = new RecentRecords(stored.elections);
    this.changes = new RecentRecords(stored.syncStateChanges);
    this.vacancies = new Map(stored.vacancies);
  }

  /**
   * `untilMs` and `truncations` are added to a record later, in either order. They are listed last, so that snapshots
   * have the same bytes whether or not a controller was restored in between.
   */
  get stored(): StoredHistory {
    return {
      elections: this.all.map(({ untilMs, truncations, ...rest }) => ({ ...rest, untilMs, truncations })),
      syncStateChanges: this.changes.all,
      vacancies: [...this.vacancies],
    };
  }

  get all(): ElectionRecord[] {
    return this.elections.all;
  }

  newest(clusterName: string): ElectionRecord | undefined {
    return this.elections.of(clusterName).at(-1);
  }

  /** The records of the group's latest change of master, oldest first. Empty if they have been evicted. */
  incidentOf(group: ReplicaGroupState): ElectionRecord[] {
    const records = this.recordsOf(group);
    const last = records.at(-1);
    return last?.masterEpoch === group.masterEpoch ? records.filter(({ sinceMs }) => sinceMs === last.sinceMs) : [];
  }

  /** Up to `count` records of each kind, newest first. */
  latest(count: number, filter: RecordFilter) {
    const elections = this.elections.latest(count, filter).map(({ untilMs, ...record }) => {
      // An election that needs no acceptance takes no measurable time.
      const durationMs = untilMs !== undefined && untilMs > record.sinceMs ? untilMs - record.sinceMs : undefined;
      const isOngoing = untilMs === undefined && this.vacancies.get(record.brokerName)?.sinceMs === record.sinceMs;
      return { ...record, durationMs, isOngoing: isOngoing || undefined };
    });
    return { elections, syncStateChanges: this.changes.latest(count, filter) };
  }

  /** Call for each event of a command, with the group before and after it. */
  record(
    before: ReplicaGroupState | undefined,
    after: ReplicaGroupState | undefined,
    event: Event,
    command: Command,
  ): void {
    const { brokerName } = event;
    if (after === undefined) this.vacancies.delete(brokerName);
    if (before === undefined || after === undefined) return;
    // A record needs the time and the brokers' positions, which are in the leader's view of the live brokers.
    if (!('live' in command)) return;

    if (event.kind === 'masterElected') {
      const election = electionRecord(before, event, command, this.vacancies.get(brokerName));
      this.addToVacancy(election, { isOutage: false });
    }
    for (const change of syncStateChanges(before, after, event, command.live)) this.changes.add(change);
    // An election may be final at once. Otherwise its acceptance, or a new SyncStateSet, shows that the master serves.
    if (['masterElected', 'electionAccepted', 'syncStateSetAltered'].includes(event.kind)) {
      this.endVacancyIfFinal(after, command.live);
    }
  }

  /** Whether `observe` would change the history. It ignores repeated and outdated observations. */
  wouldRecord(group: ReplicaGroupState, observation: Observation): boolean {
    if (observation.kind === 'truncation') return this.electionToAmend(group, observation) !== undefined;
    if (observation.masterEpoch !== group.masterEpoch || group.masterBrokerId === undefined) return false;
    const isInOutage = this.vacancies.get(group.brokerName)?.isOutage === true;
    return observation.kind === 'outage' ? !isInOutage : isInOutage;
  }

  /** Records what a leader has seen that changes no group: an outage, its end, or a replica's truncation. */
  observe(group: ReplicaGroupState, observation: Observation, live: LiveView): void {
    if (!this.wouldRecord(group, observation)) return;
    const vacancy = this.vacancies.get(group.brokerName);
    switch (observation.kind) {
      case 'outage':
        return this.addToVacancy(outageRecord(group, live, vacancy), { isOutage: true });
      case 'masterReturned':
        // `wouldRecord` accepts this observation only during an outage, so the vacancy exists.
        this.vacancies.set(group.brokerName, { ...(vacancy as Vacancy), isOutage: false });
        return this.endVacancyIfFinal(group, live);
      case 'truncation':
        return this.addTruncation(group, observation);
    }
  }

  /** Adds a record, and starts or continues its group's vacancy. */
  private addToVacancy(record: ElectionRecord, { isOutage }: Pick<Vacancy, 'isOutage'>): void {
    const { brokerName, sinceMs } = record;
    this.elections.add(record);
    this.vacancies.set(brokerName, { sinceMs, isOutage });
  }

  /** Ends the vacancy, if the group has a master whose election is final. */
  private endVacancyIfFinal(group: ReplicaGroupState, { atMs = 0 }: LiveView): void {
    const vacancy = this.vacancies.get(group.brokerName);
    if (vacancy === undefined || !hasFinalMaster(group)) return;
    this.vacancies.delete(group.brokerName);
    for (const record of this.recordsOf(group)) {
      if (record.sinceMs === vacancy.sinceMs) this.elections.update(record, { untilMs: record.untilMs ?? atMs });
    }
  }

  private addTruncation(group: ReplicaGroupState, report: TruncationReport): void {
    const election = this.electionToAmend(group, report);
    if (election === undefined) return;
    const { brokerId, bytes, confirmedBytes } = report;
    const truncations = [...(election.truncations ?? []), { brokerId, bytes, confirmedBytes }];
    this.elections.update(election, { truncations });
  }

  /**
   * The election that caused a truncation, which is the first one after the replica's last epoch.
   * @returns undefined if there is none, or if the report adds nothing to it
   */
  private electionToAmend(group: ReplicaGroupState, report: TruncationReport): ElectionRecord | undefined {
    const election = this.recordsOf(group).find(
      ({ masterEpoch, masterBrokerId }) => masterEpoch > report.epoch && masterBrokerId !== undefined,
    );
    if (election === undefined || !group.replicas.has(report.brokerId)) return undefined;

    const { truncations = [], lossRisk, lastMasterBrokerId } = election;
    const isListed = truncations.some(({ brokerId }) => brokerId === report.brokerId);
    if (isListed || truncations.length >= MAX_LISTED) return undefined;

    // If the last master had nothing to truncate, everything that it acknowledged was replicated.
    const settlesLossRisk = lossRisk === 'unreplicated' && lastMasterBrokerId === report.brokerId;
    return report.bytes > 0 || settlesLossRisk ? election : undefined;
  }

  /** The elections and outages of a group, oldest first. */
  private recordsOf({ clusterName, brokerName }: ReplicaGroupState): ElectionRecord[] {
    return this.elections.of(clusterName).filter((record) => record.brokerName === brokerName);
  }
}
