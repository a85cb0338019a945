export * from 'batonmq/admin';
