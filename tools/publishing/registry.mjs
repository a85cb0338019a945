// An in-memory npm registry on loopback.
import { createServer } from 'node:http';

export async function openRegistry() {
  const packages = new Map();
  const archives = new Map();
  const server = createServer((request, response) => {
    const respond = (status, body) => {
      response.writeHead(status, {
        'content-type': Buffer.isBuffer(body) ? 'application/octet-stream' : 'application/json',
      });
      response.end(Buffer.isBuffer(body) ? body : JSON.stringify(body));
    };
    const path = decodeURIComponent(new URL(request.url, url()).pathname).slice(1);
    if (path.startsWith('-/')) return respond(200, {});
    if (request.method === 'GET') {
      const found = archives.get(path) ?? packages.get(path);
      return found === undefined ? respond(404, { error: `no ${path}` }) : respond(200, found);
    }
    const parts = [];
    request.on('data', (bytes) => parts.push(bytes));
    request.on('end', () => respond(...publish(JSON.parse(Buffer.concat(parts).toString()))));
  });
  const url = () => `http://127.0.0.1:${/** @type {import('node:net').AddressInfo} */ (server.address()).port}/`;

  /** What `npm publish` sends: the manifests of new versions, and their archives in Base64. */
  function publish({ name, versions, _attachments: files, 'dist-tags': tags }) {
    const known = packages.get(name) ?? { _id: name, name, 'dist-tags': {}, versions: {} };
    for (const [version, manifest] of Object.entries(versions)) {
      if (known.versions[version] !== undefined) return [409, { error: `${name}@${version} is there already` }];
      const [file] = Object.values(files);
      const path = `${name}/-/${name.split('/').pop()}-${version}.tgz`;
      archives.set(path, Buffer.from(file.data, 'base64'));
      manifest.dist.tarball = url() + path;
      known.versions[version] = manifest;
    }
    Object.assign(known['dist-tags'], tags);
    packages.set(name, known);
    return [201, { ok: true }];
  }

  await new Promise((resolve) => server.listen(0, '127.0.0.1', () => resolve(undefined)));
  return { url: url(), packages, archives, close: () => server.close() };
}
