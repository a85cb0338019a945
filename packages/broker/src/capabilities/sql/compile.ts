import { SqlError } from './errors';
import { numberOf } from './numbers';
import type { Expression, Value } from './syntax/expression';
import { equal, inOrder, not, ordered, type Truth } from './values';

/** Read access to message properties. A `Map<string, string>` satisfies it. */
export interface Properties {
  get(name: string): string | undefined;
}

type Evaluate<T extends Value = Value> = (properties: Properties) => T;
type Of<K extends Expression['kind']> = Extract<Expression, { kind: K }>;

const CONDITIONS: readonly Expression['kind'][] = ['or', 'and', 'not', 'compare', 'isNull', 'between', 'in', 'search'];

/** Compiles the syntax tree parsed from `text` into closures. */
export class Compiler {
  constructor(private readonly text: string) {}

  /** @throws SqlError MEANING */
  condition(node: Expression): Evaluate<Truth> {
    if (isCondition(node)) return this.value(node) as Evaluate<Truth>;
    // A bare property is false if present, so NOT makes it true; it is unknown if absent.
    if (node.kind === 'property') return (properties) => (properties.get(node.name) === undefined ? null : false);
    throw this.reject(node, 'a condition is expected here, such as a comparison');
  }

  private value(node: Expression): Evaluate {
    switch (node.kind) {
      case 'constant':
        return () => node.value;
      case 'property':
        return (properties) => properties.get(node.name) ?? null;
      case 'and':
        return every(node.parts.map((part) => this.condition(part)));
      case 'or':
        return some(node.parts.map((part) => this.condition(part)));
      case 'not': {
        const of = this.condition(node.of);
        return (properties) => not(of(properties));
      }
      case 'negate':
        return this.negated(node);
      case 'compare':
        return this.comparison(node);
      case 'isNull': {
        const of = this.value(node.of);
        return (properties) => (of(properties) === null) !== node.not;
      }
      case 'between':
        return this.between(node);
      case 'in':
        return this.oneOf(node);
      case 'search':
        return this.search(node);
      default:
        return node satisfies never;
    }
  }

  private negated({ of: node }: Of<'negate'>): Evaluate {
    const of = this.value(node);
    return (properties) => {
      const value = of(properties);
      return typeof value === 'number' || typeof value === 'bigint' ? -value : null;
    };
  }

  private comparison({ operator, left, right }: Of<'compare'>): Evaluate<Truth> {
    if (operator === '=' || operator === '<>') {
      for (const side of [left, right]) {
        if (side.kind === 'constant' && side.value === null) {
          throw this.reject(side, 'cannot compare with NULL; use IS NULL');
        }
      }
      return this.equality(left, right, operator === '<>');
    }
    for (const side of [left, right]) this.expectNumber(side);
    if (left.kind === 'property' && right.kind === 'constant' && isNumber(right.value)) {
      const { name } = left;
      const limit = right.value;
      return (properties) => {
        const number = numberOf(properties.get(name) ?? '');
        return number === undefined ? null : inOrder(operator, number, limit);
      };
    }
    const a = this.value(left);
    const b = this.value(right);
    return (properties) => ordered(operator, a(properties), b(properties));
  }

  private equality(left: Expression, right: Expression, differs: boolean): Evaluate<Truth> {
    if (left.kind === 'property' && right.kind === 'constant' && typeof right.value === 'string') {
      const { name } = left;
      const text = right.value;
      return (properties) => {
        const value = properties.get(name);
        return value === undefined ? null : (value === text) !== differs;
      };
    }
    const a = this.value(left);
    const b = this.value(right);
    if (differs) return (properties) => not(equal(a(properties), b(properties)));
    return (properties) => equal(a(properties), b(properties));
  }

  private between({ of, low, high, not: outside }: Of<'between'>): Evaluate<Truth> {
    if (low.kind === 'constant' && high.kind === 'constant' && ordered('>', low.value, high.value) === true) {
      throw this.reject(low, 'the lower bound of BETWEEN must come first');
    }
    for (const side of [of, low, high]) this.expectNumber(side);
    const value = this.value(of);
    const from = this.value(low);
    const to = this.value(high);
    return (properties) => {
      const number = value(properties);
      const above = ordered('>=', number, from(properties));
      const below = ordered('<=', number, to(properties));
      const inside = above === false || below === false ? false : above === null || below === null ? null : true;
      return outside ? not(inside) : inside;
    };
  }

  private oneOf({ of, texts, not: outside }: Of<'in'>): Evaluate<Truth> {
    if (of.kind !== 'property') throw this.reject(of, 'a property is expected before IN');
    const { name } = of;
    const set = new Set(texts);
    return (properties) => {
      const value = properties.get(name);
      return value === undefined ? null : set.has(value) !== outside;
    };
  }

  /**
   * An empty search string never matches, with or without NOT.
   * @source ComparisonExpression.ContainsExpression
   */
  private search({ of: node, operator, search, not: without }: Of<'search'>): Evaluate<Truth> {
    const of = this.value(node);
    const find = { contains: 'includes', startsWith: 'startsWith', endsWith: 'endsWith' } as const;
    const method = find[operator];
    return (properties) => {
      const value = of(properties);
      return typeof value === 'string' && search !== '' && value[method](search) !== without;
    };
  }

  private expectNumber(node: Expression): void {
    if (node.kind === 'constant' && isNumber(node.value)) return;
    if (node.kind === 'constant' || isCondition(node)) {
      throw this.reject(node, 'only numbers and properties can be ordered');
    }
  }

  private reject(node: Expression, what: string): SqlError {
    return new SqlError('MEANING', what, this.text, node.at);
  }
}

const isNumber = (value: Value): value is number | bigint => typeof value === 'number' || typeof value === 'bigint';

const isCondition = (node: Expression): boolean =>
  CONDITIONS.includes(node.kind) ||
  (node.kind === 'constant' && (node.value === null || typeof node.value === 'boolean'));

function every(parts: readonly Evaluate<Truth>[]): Evaluate<Truth> {
  return (properties) => {
    let result: Truth = true;
    for (const part of parts) {
      const truth = part(properties);
      if (truth === false) return false;
      if (truth === null) result = null;
    }
    return result;
  };
}

function some(parts: readonly Evaluate<Truth>[]): Evaluate<Truth> {
  return (properties) => {
    let result: Truth = false;
    for (const part of parts) {
      const truth = part(properties);
      if (truth === true) return true;
      if (truth === null) result = null;
    }
    return result;
  };
}
