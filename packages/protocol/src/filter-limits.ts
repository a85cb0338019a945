/** The longest filter expression of any type, in characters. Any read may have to compile it again. */
export const MAX_EXPRESSION_LENGTH = 200_000;
