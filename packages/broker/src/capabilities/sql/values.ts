import type { Operator, Value } from './syntax/expression';
import { equalNumbers, numberOf, type Numeric } from './numbers';

/** Three-valued logic; null means unknown. */
export type Truth = boolean | null;

/**
 * Strings are coerced when compared with numbers or booleans. As in the Java broker, null equals null, and a non-null
 * left operand differs from null.
 * @source ComparisonExpression.doCreateEqual
 */
export function equal(left: Value, right: Value): Truth {
  if (left === null) return right === null ? true : null;
  if (right === null) return false;
  if (typeof left === typeof right && typeof left !== 'number' && typeof left !== 'bigint') return left === right;
  if (typeof left === 'boolean' || typeof right === 'boolean') return truthOf(left) === truthOf(right);
  const a = numeric(left);
  const b = numeric(right);
  return a === undefined || b === undefined ? null : equalNumbers(a, b);
}

/** As in Java, any string other than `true` is false. Numbers have no truth value. */
function truthOf(value: string | Numeric | boolean): boolean | undefined {
  if (typeof value === 'string') return value.length === 4 && value.toLowerCase() === 'true';
  return typeof value === 'boolean' ? value : undefined;
}

/** Compares numerically. The result is unknown if an operand is not a number. */
export function ordered(operator: Operator, left: Value, right: Value): Truth {
  const a = numeric(left);
  const b = numeric(right);
  return a === undefined || b === undefined ? null : inOrder(operator, a, b);
}

export function inOrder(operator: Operator, a: Numeric, b: Numeric): boolean {
  switch (operator) {
    case '<':
      return a < b;
    case '<=':
      return a <= b;
    case '>':
      return a > b;
    case '>=':
      return a >= b;
    case '=':
      return equalNumbers(a, b);
    case '<>':
      return !equalNumbers(a, b);
    default:
      return operator satisfies never;
  }
}

function numeric(value: Value): Numeric | undefined {
  if (typeof value === 'string') return numberOf(value);
  return value === null || typeof value === 'boolean' ? undefined : value;
}

export const not = (truth: Truth): Truth => (truth === null ? null : !truth);
