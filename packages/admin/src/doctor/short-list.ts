const MAX_LISTED = 5;

/** Joins names for a sentence. Of a long list, it shows the first few and the total. */
export function shortList(names: readonly string[]): string {
  const first = names.slice(0, MAX_LISTED).join(', ');
  return names.length > MAX_LISTED ? `${first}, … (${names.length})` : first;
}
