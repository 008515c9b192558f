
// Unpacks the WebAssembly module, and runs it once. Go's wasm_exec.js precedes this file, and
// ledger/recount/wasm describes the messages.

/** @param {string} packed base64 of gzip */
function unpack(packed) {
  const text = atob(packed);
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) bytes[i] = text.charCodeAt(i);

  const stream = /** @type {ReadableStream} */ (new Response(bytes).body); // WebKit cannot read a Blob here if the page is from disk
  return new Response(stream.pipeThrough(new DecompressionStream('gzip'))).arrayBuffer();
}

self.onmessage = async ({ data }) => {
  const scope = /** @type {any} */ (self);
  try {
    scope.job = { request: data.request, files: data.files };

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
