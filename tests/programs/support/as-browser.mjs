// Makes a thread of Node look like a browser's worker to Pyodide, so that it loads in the same way in both.

/** Node cannot import a blob's URL, but one that holds the data. */
class ModuleBlob extends Blob {
  constructor(parts, options) {
    super(parts, options);
    this.url = `data:text/javascript;base64,${Buffer.from(parts[0]).toString("base64")}`;
  }
}

// Node loads this on first use, and has to see its own globals then.
void Response;
Object.assign(process, { browser: true, type: "renderer" });
Object.assign(globalThis, {
  Blob: ModuleBlob,
  WorkerGlobalScope: Object,
  self: globalThis,
  location: new URL("https://worker.invalid/"),
});
URL.createObjectURL = (blob) => blob.url;
URL.revokeObjectURL = () => {};
