// Runs the set-up files that a spec has when it runs in its own project.
const { join } = require('node:path');
const { expect } = require('@jest/globals');
const projectOf = require('./project-of.cjs');

const project = projectOf(expect.getState().testPath);
const { setupFilesAfterEnv = [] } = require(join(project, 'jest.config.cjs'));
for (const file of setupFilesAfterEnv) require(file.replace('<rootDir>', project));
