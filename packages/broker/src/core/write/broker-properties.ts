import type { Host } from '@batonmq/host';
import { pair, propertyOf, withoutProperty, withProperty, appendProperties, FORMER_NAMES } from '@batonmq/message';
import { SEND_ID_PROPERTY } from '@batonmq/protocol';
import { UniqueKeys } from './unique-keys';

/**
 * A producer that forwards a consumed message sends these along. Its POP_CK would replace the next consumer's handle,
 * and its send id belongs to another request. The store replaces a put time, but not one with the former name.
 */
const BROKER_OWNED = [
  'POP_CK',
  'MSG_REGION',
  'TRACE_ON',
  'CLUSTER',
  SEND_ID_PROPERTY,
  FORMER_NAMES.batonsendid,
  FORMER_NAMES.batonclockatput,
];
const ANY_BROKER_OWNED = new RegExp(BROKER_OWNED.join('|'));

export interface BrokerPropertiesOptions {
  readonly regionId: string;
  readonly traceOn: boolean;
  readonly brokerClusterName: string;
}

/** The properties that the broker adds to every message (broker.md 2.4). */
export class BrokerProperties {
  private readonly uniqueKeys: UniqueKeys;
  private made = { regionId: '', traceOn: false, text: '' };

  constructor(
    private readonly options: BrokerPropertiesOptions,
    host: Pick<Host, 'clock' | 'random'>,
  ) {
    this.uniqueKeys = new UniqueKeys(host.clock, host.random);
  }

  /** The encoded properties common to all messages, cached until the configuration changes. */
  get pairs(): string {
    const { regionId, traceOn, brokerClusterName } = this.options;
    if (this.made.text === '' || this.made.regionId !== regionId || this.made.traceOn !== traceOn) {
      const text =
        pair('MSG_REGION', regionId) + pair('TRACE_ON', String(traceOn)) + pair('CLUSTER', brokerClusterName);
      this.made = { regionId, traceOn, text };
    }
    return this.made.text;
  }

  /** Sets the broker's properties, removes POP_CK and the send id, and generates a UNIQ_KEY if there is none. */
  add(properties: string): string {
    let text = ANY_BROKER_OWNED.test(properties) ? BROKER_OWNED.reduce(withoutProperty, properties) : properties;
    if (propertyOf(text, 'UNIQ_KEY') === undefined) text = withProperty(text, 'UNIQ_KEY', this.uniqueKeys.next());
    return appendProperties(text, this.pairs);
  }
}
