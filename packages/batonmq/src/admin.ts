// The administration API under a name that an installation from git can offer too.
export * from '@batonmq/admin';
