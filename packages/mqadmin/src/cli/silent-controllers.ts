/** Why a statement about all replica groups has failed, although the running ones have answered. */
export const silentControllers = (problem: string): string =>
  `mqadmin: a replica group may be missing, because the controllers could not be asked: ${problem}`;
