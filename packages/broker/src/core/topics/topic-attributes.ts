import { copyString } from '@batonmq/host/internals';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { MAX_KEY_LENGTH } from '@batonmq/remoting/internals';
import { describeRule, isAllowed, type AttributeRule } from '../metadata/attribute-rule';

interface Attribute {
  readonly values: AttributeRule;
  /** The default value. */
  readonly fallback: string;
  /** Immutable after topic creation. */
  readonly isFixed: boolean;
}

type Attributes = Readonly<Record<string, string>>;

/** @returns why a change is refused; undefined if it is not */
type Check = (present: Attributes | undefined, wanted: Attributes) => string | undefined;

/**
 * Validates topic attributes (broker.md 3.1). Unsupported ones are rejected, but kept if they come from a Java master
 * or an existing file.
 * @source TopicAttributes, AttributeUtil
 */
export class TopicAttributes {
  private readonly known = new Map<string, Attribute>([
    ['queue.type', { values: ['SimpleCQ', 'BatchCQ'], fallback: 'SimpleCQ', isFixed: true }],
    ['cleanup.policy', { values: ['DELETE'], fallback: 'DELETE', isFixed: true }],
    [
      'message.type',
      {
        values: ['UNSPECIFIED', 'NORMAL', 'FIFO', 'DELAY', 'TRANSACTION', 'MIXED'],
        fallback: 'NORMAL',
        isFixed: false,
      },
    ],
  ]);

  private readonly checks: Check[] = [];

  /** Registers a supported value. */
  allow(name: string, value: string): void {
    const attribute = this.known.get(name);
    if (Array.isArray(attribute?.values)) attribute.values.push(value);
  }

  /** Registers a further attribute, which can be changed at any time. */
  define(name: string, values: AttributeRule): void {
    this.known.set(name, { values, fallback: '', isFixed: false });
  }

  /** Registers a rule about a topic's attributes as a whole. */
  check(objectionTo: Check): void {
    this.checks.push(objectionTo);
  }

  /**
   * @param present undefined for a new topic
   * @param changes `+name` or a bare name (as in topic lists) sets an attribute; `-name` removes it
   * @throws RequestRejected SYSTEM_ERROR
   */
  changed(topic: string, present: Attributes | undefined, changes: Attributes): Record<string, string> {
    const wanted: Record<string, string> = { ...present };
    for (const [change, value] of Object.entries(changes)) {
      const name = change.replace(/^[+-]/, '');
      const attribute = this.known.get(name);
      if (attribute === undefined) {
        throw rejected(`unsupported attribute "${name}", expected one of ${[...this.known.keys()].join(', ')}`);
      }
      if (change.startsWith('-')) delete wanted[name];
      else if (isAllowed(attribute.values, value)) wanted[name] = value;
      else throw rejected(`${name}=${value}: expected ${describeRule(attribute.values)}`);
      const before = present?.[name] ?? attribute.fallback;
      if (attribute.isFixed && present !== undefined && before !== (wanted[name] ?? attribute.fallback)) {
        throw rejected(`${name} of the topic ${topic} cannot be changed`);
      }
    }
    if (wanted['queue.type'] === 'BatchCQ' && wanted['cleanup.policy'] === 'COMPACTION') {
      throw rejected('queue.type=BatchCQ and cleanup.policy=COMPACTION exclude each other');
    }
    for (const objectionTo of this.checks) {
      const objection = objectionTo(present, wanted);
      if (objection !== undefined) throw rejected(objection);
    }
    return wanted;
  }
}

/** `+name=value,-name` @throws RequestRejected SYSTEM_ERROR */
export function readAttributeChanges(text = ''): Record<string, string> {
  const items = text.split(',').filter((item) => item !== '');
  return Object.fromEntries(
    items.map((item) => {
      const [name = '', value = ''] = item.split('=');
      if (name.length > MAX_KEY_LENGTH) throw rejected(`the name of an attribute has ${name.length} characters`);
      if (/^-./.test(name) || (/^\+./.test(name) && value !== '')) return [name, copyString(value)];
      throw rejected(`attribute "${item}" must be +key=value or -key`);
    }),
  );
}

const rejected = (remark: string): RequestRejected => new RequestRejected(ResponseCode.SYSTEM_ERROR, remark);
