/**
 * The valid values of a topic or group attribute: a list, an inclusive range of integers, or the matches of a pattern.
 */
export type AttributeRule = string[] | { readonly min: number; readonly max: number } | RegExp;

export function isAllowed(rule: AttributeRule, value: unknown): boolean {
  if (typeof value !== 'string') return false;
  if (Array.isArray(rule)) return rule.includes(value);
  if (rule instanceof RegExp) return rule.test(value);
  return /^-?\d{1,15}$/.test(value) && Number(value) >= rule.min && Number(value) <= rule.max;
}

export function describeRule(rule: AttributeRule): string {
  if (Array.isArray(rule)) return rule.join(' or ');
  return rule instanceof RegExp ? `a match of ${rule.source}` : `an integer from ${rule.min} to ${rule.max}`;
}
