import type { MetadataTable } from '../metadata/metadata-table';
import type { WithClients } from '../steps/clients';

/** Earlier releases would ignore kept files, and skip their messages (docs/decisions/0042). */
const KEPT_FORMAT = 4;

interface Row {
  /** Replicas may delete log files once they have saved the needed records, and `reserve.time` applies. */
  readonly isOn: boolean;
  /** Some replica may have done so. A replica without kept files then lacks messages. */
  readonly isUsed: boolean;
}

type Deps = Pick<WithClients, 'store' | 'metadata' | 'metadataLog' | 'queues'>;

/** Whether a replica group keeps files. Only its creation or an operator turns that on, and never a filling disk. */
export class KeptSwitch {
  private readonly table: MetadataTable<Row>;

  constructor(private readonly deps: Deps) {
    this.table = deps.metadata.journaledTable<Row>('topics.json', {
      name: 'batonKeptFiles',
      isOutsideDigest: true,
      parse: (value) => value as Row,
    });
    this.table.onChange(() => this.raiseFormat());
  }

  get isOn(): boolean {
    return this.row?.isOn === true;
  }

  get isUsed(): boolean {
    return this.row?.isUsed === true;
  }

  /** Calls `listener` on every replica, with whether the group has begun to use kept files. */
  onChange(listener: (isFirstUse: boolean) => void): void {
    this.table.onChange(({ value, previous }) => listener(value?.isUsed === true && previous?.isUsed !== true));
  }

  /** For the first master of a new group. It does not wait. */
  turnOnUnlessSet(): void {
    if (!this.table.isEmpty) return;
    this.raiseFormat();
    this.deps.metadataLog.append([this.table.change('', { isOn: true, isUsed: false })]);
  }

  /** @throws RequestRejected SYSTEM_ERROR */
  async set(change: Partial<Row>): Promise<void> {
    const current = this.table.get('') ?? { isOn: false, isUsed: false };
    if (this.table.isEmpty && change.isOn !== true) return;
    this.deps.metadataLog.requireCommittable();
    this.raiseFormat();
    await this.deps.metadataLog.commit([this.table.change('', { ...current, ...change })]);
  }

  /** A bucket is the only archive. */
  private get row(): Row | undefined {
    return this.deps.queues.hasBucket ? undefined : this.table.confirmed.get('');
  }

  private raiseFormat(): void {
    this.deps.store.format.raiseTo(KEPT_FORMAT);
  }
}
