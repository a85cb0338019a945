const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

/** In the largest unit of which there is at least one: `1.5 GiB`. */
export function bytesText(bytes: number): string {
  const power = UNITS.findLastIndex((_, at) => at === 0 || bytes >= 1024 ** at);
  return `${(bytes / 1024 ** power).toFixed(power === 0 ? 0 : 1)} ${UNITS[power]}`;
}
