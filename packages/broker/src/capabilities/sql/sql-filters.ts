import { type MessageFilter } from '@batonmq/broker-store';
import { brokerConfig, part } from '@batonmq/config';
import { codeOf, textOf } from '@batonmq/host';
import { RequestRejected, ResponseCode } from '@batonmq/remoting';
import { propertiesOf } from '@batonmq/message';
import { capability } from '../../capability';
import type { SqlErrorCode } from './errors';
import { SqlFilter } from './sql-filter';

const keys = part(brokerConfig, 'sqlFilters', ['enablePropertyFilter']);

/**
 * Adds SQL92 filtering on message properties (broker.md 6.8). Requires `enablePropertyFilter`. Invalid expressions are
 * rejected with SUBSCRIPTION_PARSE_FAILED.
 * @example
 * const broker = new Broker(host, { ...config, enablePropertyFilter: true }, [delayLevels, sqlFilters]);
 */
export const sqlFilters = capability(keys, ({ filters }, settings) => {
  filters.add('SQL92', (expression) => {
    if (!settings.enablePropertyFilter) {
      const remark = 'the broker does not support consumer to filter message by SQL92 (enablePropertyFilter is false)';
      throw new RequestRejected(ResponseCode.SYSTEM_ERROR, remark);
    }
    return filterOf(expression ?? '');
  });
});

/** Charged per character of the expression, for the operators that scan nothing. */
const WORK_PER_CHAR = 16;

const BAD: Readonly<Record<SqlErrorCode, true>> = { SYNTAX: true, MEANING: true, TOO_LARGE: true };

/** @throws RequestRejected with the position of the error */
export function filterOf(expression: string): MessageFilter {
  try {
    // It takes up to 50 times the memory of its text, and a suspended poll is charged only for the text.
    let compiled = new WeakRef(new SqlFilter(expression));
    let work = 0;
    const matchesMessage = (bytes: Buffer, at: number): boolean => {
      let filter = compiled.deref();
      if (filter === undefined) {
        filter = new SqlFilter(expression);
        compiled = new WeakRef(filter);
      }
      const text = propertiesOf(bytes, at);
      work += (1 + filter.scans) * text.length + WORK_PER_CHAR * expression.length;
      return filter.matchesText(text);
    };
    return { matchesMessage, work: () => work };
  } catch (error) {
    if (!Object.hasOwn(BAD, codeOf(error) ?? '')) throw error;
    throw new RequestRejected(ResponseCode.SUBSCRIPTION_PARSE_FAILED, textOf(error));
  }
}
