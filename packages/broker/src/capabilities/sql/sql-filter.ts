import { SqlError } from './errors';
import { Compiler, type Properties } from './compile';
import { PropertyText } from './property-text';
import { scansOf } from './scans';
import { parse } from './syntax/parse';

/**
 * A compiled SQL92 filter expression over message properties.
 * @example
 * new SqlFilter('price > 10').matches(new Map([['price', '12']])); // true
 */
export class SqlFilter {
  private readonly evaluate: (properties: Properties) => boolean | null;
  private readonly view = new PropertyText();
  /** How often a test may scan the properties of a message; at most 64. */
  readonly scans: number;

  /** @throws SqlError SYNTAX, MEANING, TOO_LARGE */
  constructor(readonly expression: string) {
    const tree = parse(expression);
    try {
      this.scans = scansOf(tree, expression);
      this.evaluate = new Compiler(expression).condition(tree);
    } catch (error) {
      // Each operator of `a = b = c` adds a level that the parser does not count.
      if ((error as Error).name !== 'RangeError') throw error;
      throw new SqlError('TOO_LARGE', 'too many chained comparisons', expression, 0);
    }
  }

  /** True only if the expression evaluates to TRUE. Unknown (NULL) does not match. */
  matches(properties: Properties): boolean {
    return this.evaluate(properties) === true;
  }

  /** @param text properties as they are stored: `name 0x01 value 0x02` repeated */
  matchesText(text: string): boolean {
    this.view.reset(text);
    return this.evaluate(this.view) === true;
  }
}
