import { requiredText, text } from '../cli/flags';
import { subcommand } from '../cli/subcommand';
import { allowMissingFiles } from '../controllers/groups';

/** Exits with 0 only if no risk was found. */
export const isSafeToStop = subcommand({
  flags: {
    node: requiredText('<node>', 'address of the node, host:port'),
    controllerAddress: text('-a, --controllerAddress <list>', 'controllers (default: from the broker configuration)'),
    allowMissingFiles,
  },
  async run({ admin }, { node, ...options }) {
    const risks = await admin.stopRisks(node, options);
    const isSafe = risks.length === 0;
    return {
      json: { node, isSafe, risks },
      lines: isSafe ? [`${node} can be stopped`] : risks.map(({ kind, text: why }) => `${kind}: ${why}`),
      failed: !isSafe,
    };
  },
});
