import { missingPeer } from './missing-peer';

it.each(['MODULE_NOT_FOUND', 'ERR_MODULE_NOT_FOUND'])('names the package after %s', (code) => {
  const cause = Object.assign(new Error('not found'), { code });
  expect(missingPeer(cause, 'exporter@1.2.3', 'export=true')).toMatchObject({
    code: 'PACKAGE_MISSING',
    message:
      'export=true needs an optional package that is not installed ' +
      '(install exporter@1.2.3; see docs/start/install.md#optional-packages)',
    cause,
  });
});

it('keeps the error of a package that is installed but fails to load', () => {
  const cause = new SyntaxError('unexpected token');
  expect(missingPeer(cause, 'exporter', 'export=true')).toBe(cause);
});
