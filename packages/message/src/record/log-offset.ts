/**
 * A commit log offset that a client supplied. It can point into a message body, at bytes that imitate a record, so an
 * index must confirm it. Any number is assignable to this type, but this type is not assignable to
 * {@link TrustedOffset}.
 */
export type UntrustedOffset = number & { readonly origin?: 'client' };

/** A commit log offset that an index or the log itself supplied. */
export type TrustedOffset = number & { readonly origin?: 'store' };
