// The client under a name that an installation from git can offer too: it is one package, `batonmq`.
export * from '@batonmq/client';
