/** The mark of format 1. Each later format has the next lower value. */
const FIRST_MARK = -(2 ** 40);
const MAX_FORMAT = 255;

/**
 * The `preparedTransactionOffset` of a record that the broker writes for itself in the given format. No request to a
 * BatonMQ or Java broker can choose that field, so a client cannot claim a format.
 * @param format from 1 to 255
 */
export const systemMarkOf = (format: number): number => FIRST_MARK - (format - 1);

/** The format that a `preparedTransactionOffset` states; 0 if it is no system mark. */
export const formatOfMark = (mark: number): number =>
  mark <= FIRST_MARK && mark > FIRST_MARK - MAX_FORMAT ? FIRST_MARK - mark + 1 : 0;
