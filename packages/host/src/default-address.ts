// A broker whose `brokerIP1` is set admits more clients. The value alone does not tell whether it is, because the
// default is also the usual choice. Completed settings therefore carry a mark, which survives a spread.
const DEFAULT_ADDRESS = Symbol('the default of brokerIP1');

interface Settings {
  readonly brokerIP1?: unknown;
  readonly [DEFAULT_ADDRESS]?: unknown;
}

/** Records that the `brokerIP1` of these settings, if they have one, is only a default. */
export const withDefaultAddress = <T extends Settings>(values: T): T =>
  values.brokerIP1 === undefined ? values : { ...values, [DEFAULT_ADDRESS]: values.brokerIP1 };

/** Whether somebody has chosen the `brokerIP1` of these settings. */
export const hasChosenAddress = (values: Settings): boolean =>
  values.brokerIP1 !== undefined && values.brokerIP1 !== values[DEFAULT_ADDRESS];
