// This copy of Windtunnel plays content from the pages of its own origin. If your pages are on another one,
// list it here, without a path: ["https://course.example.org"]. Keep this file when you update the folder.
Object.assign(globalThis, { windtunnelAllowedHosts: [] });
