/**
 * The keys that confine every port of a server to one interface, including the monitoring ports that a user may enable.
 */
export const bindKeys = (address: string) => ({
  bindAddress: address,
  operatorHost: address,
  metricsPromExporterHost: address,
});
