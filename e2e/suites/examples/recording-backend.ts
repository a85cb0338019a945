import type { Backend, Order, Shipment, Transaction } from './shop';

/**
 * Records what the shop does, as lines of text. ShopBackend.java is its twin.
 *
 * Two order ids are special. `rejected` is not saved. `slow` is saved only after the first transaction check, and the
 * call does not return until `release`, so only a later check can commit its message.
 */
export class RecordingBackend implements Backend, Transaction {
  isPaymentServiceDown = false;
  release = (): void => {};
  private onSlowOrderCheck = (): void => {};
  private readonly rows = new Set<string>();

  constructor(private readonly record: (effect: string) => void) {}

  async sendConfirmation({ id }: Order): Promise<void> {
    this.record(`confirmed ${id}`);
  }

  async showProgress({ orderId, step }: Shipment): Promise<void> {
    this.record(`shipped ${orderId} ${step}`);
  }

  async saveOrder({ id }: Order): Promise<boolean> {
    if (id === 'rejected') return false;
    if (id === 'slow') {
      await new Promise<void>((resolve) => {
        this.onSlowOrderCheck = resolve;
      });
    }
    this.rows.add(`orders ${id}`);
    if (id === 'slow') {
      await new Promise<void>((resolve) => {
        this.release = resolve;
      });
    }
    return true;
  }

  async hasOrder(id: string): Promise<boolean> {
    if (id === 'slow') this.onSlowOrderCheck();
    return this.rows.has(`orders ${id}`);
  }

  async chargeCard({ id }: Order): Promise<void> {
    this.record(`${this.isPaymentServiceDown ? 'failed to charge' : 'charged'} ${id}`);
    if (this.isPaymentServiceDown) throw new Error('the payment service is down');
  }

  inTransaction(work: (transaction: Transaction) => Promise<void>): Promise<void> {
    return work(this);
  }

  async insertIfAbsent(table: string, key: string): Promise<boolean> {
    const isNew = !this.rows.has(`${table} ${key}`);
    this.rows.add(`${table} ${key}`);
    if (!isNew) this.record(`skipped ${key}`);
    return isNew;
  }

  async addRevenue(cents: number): Promise<void> {
    this.record(`booked ${cents}`);
  }
}
