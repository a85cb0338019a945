/** Sets an entry of a bounded map. If the map is full, it loses the entry that was set longest ago. */
export function setNewest<T>(map: Map<string, T>, key: string, value: T, maxEntries: number): void {
  map.delete(key);
  if (map.size >= maxEntries) map.delete(map.keys().next().value as string);
  map.set(key, value);
}
