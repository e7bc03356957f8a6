// The constants that xtask/offline.mjs defines while it bundles the service worker.

interface BuiltFile {
  url: string;
  /** Null if the file's name contains its hash. */
  revision: string | null;
  integrity: string;
}

declare const CORE: BuiltFile[];
declare const OPTIONAL: BuiltFile[];
