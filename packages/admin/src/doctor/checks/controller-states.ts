import { finding, type Check } from '../finding';

/** Reports controllers whose state differs from the leader's, or could not be compared with it. */
export const equalStates: Check = ({ stateComparison }) => {
  if (stateComparison === undefined) return [];
  const { reference, index, differing, pending } = stateComparison;
  const findings = pending.map((address) =>
    finding('unchecked', `state of ${address}`, {
      subject: `the state of the controller ${address}`,
      problem: `it could not be compared with the leader's at index ${index}`,
    }),
  );
  if (differing.length === 0) return findings;
  return [finding('states-differ', 'states', { controllers: differing.join(', '), reference, index }), ...findings];
};

/** Reports controllers that have stopped at a command of a newer release, or have failed to apply one. */
export const appliedCommands: Check = ({ controllers }) =>
  controllers.flatMap(({ address: controller, metadata }) => {
    const key = `commands of ${controller}`;
    if (metadata?.needsNewerRelease === true) {
      const symptoms = [`store of ${controller}`, `etcd at ${controller}`, `leader of ${controller}`];
      return [finding('controller-too-old', key, { controller, problem: metadata.consensusProblem ?? '' }, symptoms)];
    }
    const problem = metadata?.applyFailure;
    return problem === undefined ? [] : [finding('apply-failed', key, { controller, problem })];
  });
