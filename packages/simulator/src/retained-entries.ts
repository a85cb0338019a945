/**
 * Counts the entries of all arrays, maps and sets that an object's properties lead to, so that a test can find a leak
 * without naming a private field. It does not see what only a closure or a `#field` holds.
 * @param excluded collaborators whose entries do not count, such as the host
 */
export function retainedEntries(unit: object, ...excluded: object[]): number {
  const reached = new Set([unit]);
  let count = 0;
  for (const one of reached) {
    const isCollection = one instanceof Map || one instanceof Set || Array.isArray(one);
    const children: unknown[] = isCollection ? [...one.values()] : Object.values(one);
    if (isCollection) count += children.length;

    for (const child of children) {
      const isContainer = typeof child === 'object' && child !== null && !ArrayBuffer.isView(child);
      if (isContainer && !excluded.includes(child)) reached.add(child);
    }
  }
  return count;
}
