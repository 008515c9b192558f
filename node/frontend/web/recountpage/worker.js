
// Unpacks the WebAssembly module, and runs it once. Go's wasm_exec.js precedes this file, and
// ledger/recount/wasm describes the messages.

/** @param {string} packed base64 of gzip */
function unpack(packed) {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);
  return new Response(new Blob([bytes]).stream().pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
}

self.onmessage = async ({ data }) => {
  const scope = /** @type {any} */ (self);
  try {
    scope.job = { request: data.request, files: [] };
    for (const file of data.files) scope.job.files.push({ name: file.name, bytes: new Uint8Array(await file.arrayBuffer()) });

    const go = new scope.Go();
    go.exit = (/** @type {number} */ code) => {
      if (code !== 0) self.postMessage({ error: `the count ended with code ${code}, perhaps for lack of memory` });
    };

    const { instance } = await WebAssembly.instantiate(await unpack(data.module), go.importObject);
    await go.run(instance);
  } catch (error) {
    self.postMessage({ error: String(error) });
  }
};
