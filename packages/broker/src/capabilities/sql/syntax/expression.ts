/** Syntax tree of a filter expression. `at` is the zero-based source position. */
export type Expression = { readonly at: number } & (
  | { readonly kind: 'or' | 'and'; readonly parts: readonly Expression[] }
  | { readonly kind: 'not'; readonly of: Expression }
  | { readonly kind: 'negate'; readonly of: Expression }
  | { readonly kind: 'compare'; readonly operator: Operator; readonly left: Expression; readonly right: Expression }
  | { readonly kind: 'isNull'; readonly not: boolean; readonly of: Expression }
  | {
      readonly kind: 'between';
      readonly not: boolean;
      readonly of: Expression;
      readonly low: Expression;
      readonly high: Expression;
    }
  | { readonly kind: 'in'; readonly not: boolean; readonly of: Expression; readonly texts: readonly string[] }
  | {
      readonly kind: 'search';
      readonly not: boolean;
      readonly operator: 'contains' | 'startsWith' | 'endsWith';
      readonly of: Expression;
      readonly search: string;
    }
  | { readonly kind: 'constant'; readonly value: Value }
  | { readonly kind: 'property'; readonly name: string }
);

export type Operator = '=' | '<>' | '<' | '<=' | '>' | '>=';

/** null means unknown. Integers outside the safe range are bigint. */
export type Value = string | number | bigint | boolean | null;
