// Statistics for alternating benchmark rounds: A B A B.

export function quantile(values, share) {
  const sorted = [...values].sort((a, b) => a - b);
  const at = (sorted.length - 1) * share;
  const low = sorted[Math.floor(at)];
  const high = sorted[Math.ceil(at)];
  return low + (high - low) * (at - Math.floor(at));
}

export const median = (values) => quantile(values, 0.5);

/** Interquartile range relative to the median. */
export const spread = (values) => (quantile(values, 0.75) - quantile(values, 0.25)) / median(values);

/** Above this spread, only large differences are meaningful. */
const NOISY = 0.15;
/** Fraction of paired rounds that must agree for a difference to count. */
const AGREE = 0.8;

/**
 * Compares paired rounds, which machine noise affects equally.
 * @param ours our result per round @param theirs the paired results @param better 'more' or 'less'
 * @returns ratio ours / theirs, and a verdict: better, worse, same, or noisy where none can be given
 */
export function compare(ours, theirs, better) {
  const ratios = ours.map((value, round) => value / theirs[round]);
  const ratio = median(ratios);
  const agreeing = ratios.filter((one) => Math.sign(one - 1) === Math.sign(ratio - 1)).length / ratios.length;
  const restless = spread(ratios);
  const isDifferent = agreeing >= AGREE && Math.abs(ratio - 1) > restless;
  const verdict = isDifferent
    ? ratio > 1 === (better === 'more')
      ? 'better'
      : 'worse'
    : restless > NOISY
      ? 'noisy'
      : 'same';
  return { ratio, spread: restless, verdict };
}
