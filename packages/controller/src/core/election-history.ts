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

/**
 * What happened to each group: elections, outages and changes of the SyncStateSet. Part of the replicated state, but no
 * decision about a group reads it.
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

  /** Canonical: fields that are added to a record later are in the same order with and without a restore. */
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
  incidentOf({ clusterName, brokerName, masterEpoch }: ReplicaGroupState): ElectionRecord[] {
    const records = this.elections.of(clusterName).filter((record) => record.brokerName === brokerName);
    const last = records.at(-1);
    return last?.masterEpoch === masterEpoch ? records.filter(({ sinceMs }) => sinceMs === last.sinceMs) : [];
  }

  /** Up to `count` records of each kind, newest first. */
  latest(count: number, filter: RecordFilter) {
    const elections = this.elections.latest(count, filter).map(({ untilMs, ...record }) => ({
      ...record,
      // An election that needs no acceptance takes no measurable time.
      durationMs: untilMs !== undefined && untilMs > record.sinceMs ? untilMs - record.sinceMs : undefined,
      isOngoing:
        (untilMs === undefined && this.vacancies.get(record.brokerName)?.sinceMs === record.sinceMs) || undefined,
    }));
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
    if (before === undefined || after === undefined || !('live' in command)) return;
    const vacancy = this.vacancies.get(brokerName);
    if (event.kind === 'masterElected') this.add(electionRecord(before, event, command, vacancy), false);
    for (const change of syncStateChanges(before, after, event, command.live)) this.changes.add(change);
    // Only a serving master accepts its election or changes the SyncStateSet.
    if (['masterElected', 'electionAccepted', 'syncStateSetAltered'].includes(event.kind)) {
      this.close(after, command.live);
    }
  }

  /** Whether `observe` would change anything. */
  isNews(group: ReplicaGroupState, observation: Observation): boolean {
    if (observation.kind === 'truncation') return this.electionBehind(group, observation) >= 0;
    if (observation.masterEpoch !== group.masterEpoch || group.masterBrokerId === undefined) return false;
    const isRecorded = this.vacancies.get(group.brokerName)?.isOutage === true;
    return observation.kind === 'outage' ? !isRecorded : isRecorded;
  }

  observe(group: ReplicaGroupState, observation: Observation, live: LiveView): void {
    if (!this.isNews(group, observation)) return;
    const vacancy = this.vacancies.get(group.brokerName);
    switch (observation.kind) {
      case 'outage':
        return this.add(outageRecord(group, live, vacancy), true);
      case 'masterReturned':
        this.vacancies.set(group.brokerName, { ...(vacancy as Vacancy), isOutage: false });
        return this.close(group, live);
      case 'truncation': {
        const records = this.elections.of(group.clusterName);
        const at = this.electionBehind(group, observation);
        const record = records[at] as ElectionRecord;
        const { brokerId, bytes, confirmedBytes } = observation;
        records[at] = { ...record, truncations: [...(record.truncations ?? []), { brokerId, bytes, confirmedBytes }] };
      }
    }
  }

  private add(record: ElectionRecord, isOutage: boolean): void {
    const { brokerName, sinceMs } = record;
    this.elections.add(record);
    this.vacancies.set(brokerName, { sinceMs, isOutage });
  }

  /** Ends the vacancy, if the group has a master whose election is final. */
  private close(group: ReplicaGroupState, { atMs = 0 }: LiveView): void {
    const { clusterName, brokerName } = group;
    const vacancy = this.vacancies.get(brokerName);
    if (vacancy === undefined || !hasFinalMaster(group)) return;
    this.vacancies.delete(brokerName);
    this.elections.of(clusterName).forEach((record, at, records) => {
      if (record.sinceMs === vacancy.sinceMs && record.brokerName === brokerName) {
        records[at] = { ...record, untilMs: record.untilMs ?? atMs };
      }
    });
  }

  /** The index of the election that caused a truncation; -1 if there is none, or nothing to add to it. */
  private electionBehind(group: ReplicaGroupState, report: Extract<Observation, { kind: 'truncation' }>): number {
    const records = this.elections.of(group.clusterName);
    const at = records.findIndex(
      (one) =>
        one.masterEpoch > report.epoch && one.brokerName === group.brokerName && one.masterBrokerId !== undefined,
    );
    const { truncations = [], lossRisk, lastMasterBrokerId } = records[at] ?? {};
    // That the last master had nothing to truncate proves that all it acknowledged was replicated.
    const matters = report.bytes > 0 || (lossRisk === 'unreplicated' && lastMasterBrokerId === report.brokerId);
    const isNew = truncations.length < MAX_LISTED && !truncations.some(({ brokerId }) => brokerId === report.brokerId);
    return matters && isNew && group.replicas.has(report.brokerId) ? at : -1;
  }
}
