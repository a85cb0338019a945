import { createContext, useContext } from 'react';
import { formatNumber } from '../format';

/** True below a result that lacks a replica group. Its counts are lower bounds, and an empty list proves nothing. */
export const IsPartial = createContext(false);

export const formatCount = (value: number | undefined, isPartial: boolean): string =>
  (isPartial && value !== undefined ? '≥ ' : '') + formatNumber(value);

/** A sum over replica groups. @param of a further result that the value comes from */
export function Count({
  value,
  of,
}: {
  value: number | undefined;
  of?: { unreachable: readonly string[] } | undefined;
}) {
  return formatCount(value, useContext(IsPartial) || Boolean(of?.unreachable.length));
}
