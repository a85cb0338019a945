import { join } from 'node:path';
import { Application, Comment, Converter, TSConfigReader } from 'typedoc';
import { BASE, ROOT, SITE } from '../paths.mjs';
import { repository } from '../repository.mjs';

const options = {
  name: 'BatonMQ API',
  // One program for all packages is much faster than one for each.
  entryPoints: repository.files
    .filter((file) => /^packages\/[^/]+\/src\/index\.ts$/.test(file))
    .map((file) => join(ROOT, file).replaceAll('\\', '/')),
  tsconfig: join(SITE, 'tsconfig.typedoc.json'),
  // `npm run typecheck` does that.
  skipErrorChecking: true,
  readme: 'none',
  disableSources: true,
  excludeExternals: true,
  favicon: join(SITE, 'logo.svg'),
  navigation: { includeFolders: false },
  navigationLinks: { Documentation: BASE },
  useFirstParagraphOfCommentAsSummary: true,
  pretty: false,
  // Links to that page can have anchors that it lacks.
  includeHierarchySummary: false,
  // TypeDoc warns about each field of each type that is inferred from a valibot schema.
  logLevel: 'Error',
};

/** Writes TypeDoc's pages for the exports of all packages. */
export async function writeApiReference(directory) {
  const app = await Application.bootstrap(options, [new TSConfigReader()]);
  app.options.setValue('blockTags', [...app.options.getValue('blockTags'), '@source']);
  app.converter.on(Converter.EVENT_RESOLVE_BEGIN, ({ project }) => project.children.forEach(nameAfterPackage));
  const project = await app.convert();
  if (project !== undefined) await app.generateDocs(project, directory);
  if (project === undefined || app.logger.hasErrors()) throw new Error('TypeDoc failed; see its errors above');
}

/** TypeDoc names a module after its directory, such as `raft/src`. */
function nameAfterPackage(module) {
  const { name, description } = JSON.parse(repository.read(`packages/${module.name.split('/')[0]}/package.json`));
  module.name = name;
  module.comment ??= new Comment([{ kind: 'text', text: description }]);
}
