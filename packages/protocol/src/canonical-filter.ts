import type { SubscriptionData } from './bodies/clients';

/** A client chooses the length, so longer expressions are not sorted. */
const MAX_SORTED_LENGTH = 1024;

/** A text for comparing filters, in which the order of tags and the spaces around them do not matter. */
export function canonicalFilter({
  expressionType,
  subString,
}: Pick<SubscriptionData, 'expressionType' | 'subString'>): string {
  const type = expressionType || 'TAG';
  const expression = subString.trim() || '*';
  if (type !== 'TAG' || expression.length > MAX_SORTED_LENGTH) return `${type} ${expression}`;
  const tags = new Set(expression.split('||').map((tag) => tag.trim()));
  tags.delete('');
  return `${type} ${[...tags].sort().join(' || ')}`;
}
