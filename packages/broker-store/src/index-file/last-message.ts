/** Undo log for the slot updates of the latest message read during a slot rebuild. */
export class LastMessage {
  firstEntry = 1;
  /** Physical offset of the preceding message. */
  phyBefore: number;
  private readonly slots: number[] = [];
  private readonly formers: number[] = [];

  constructor(public phy: number) {
    this.phyBefore = phy;
  }

  note(phy: number, entry: number, slot: number, former: number): void {
    if (phy !== this.phy) {
      this.phyBefore = this.phy;
      this.phy = phy;
      this.firstEntry = entry;
      this.slots.length = 0;
      this.formers.length = 0;
    }
    this.slots.push(slot);
    this.formers.push(former);
  }

  /** Reverts the slot updates. @returns the number of slots that became empty */
  rollBack(slots: Int32Array): number {
    let freed = 0;
    for (let i = this.slots.length - 1; i >= 0; i--) {
      const former = this.formers[i] as number;
      slots[this.slots[i] as number] = former;
      if (former === 0) freed++;
    }
    return freed;
  }
}
