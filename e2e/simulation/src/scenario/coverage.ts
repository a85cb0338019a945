import { FAULT_KINDS } from '../faults/fault';
import { workloads } from '../workloads';
import { SETTINGS } from './settings';

const FEATURES = [...workloads.map(({ name }) => name), ...Object.keys(SETTINGS)];
/** Never planned together: both damage a log, and could destroy its last copy. */
const EXCLUDED = 'repair x damage';

/** Counts how often a fault was really injected while a feature was in use. */
export class Coverage {
  private readonly counts = new Map<string, number>();

  add(encounters: readonly (readonly [feature: string, fault: string])[]): void {
    for (const [feature, fault] of encounters) this.counts.set(`${feature} x ${fault}`, this.count(feature, fault) + 1);
  }

  /** The pairs that never met. */
  missing(): string[] {
    return FEATURES.flatMap((feature) => FAULT_KINDS.map((fault) => `${feature} x ${fault}`)).filter(
      (pair) => pair !== EXCLUDED && !this.counts.has(pair),
    );
  }

  /** One row per feature, one column per fault. */
  table(): string {
    const width = Math.max(...FEATURES.map(({ length }) => length));
    const row = (title: string, cell: (fault: string) => string | number): string =>
      [title.padEnd(width), ...FAULT_KINDS.map((fault) => String(cell(fault)).padStart(fault.length))].join(' ');
    return [
      row('', (fault) => fault),
      ...FEATURES.map((feature) => row(feature, (fault) => this.count(feature, fault))),
    ].join('\n');
  }

  private count(feature: string, fault: string): number {
    return this.counts.get(`${feature} x ${fault}`) ?? 0;
  }
}
