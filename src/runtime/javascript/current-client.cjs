// The packages of the current client, one copy of each. `kv` and `obj` require the other two, and `import`
// would load a second build of those, whose errors fail `instanceof`. For the same reason, the `overrides` in
// package.json replace the older versions that `kv` and `obj` ask for.

module.exports = {
  core: require("@nats-io/nats-core"),
  jetstream: require("@nats-io/jetstream"),
  kv: require("@nats-io/kv"),
  obj: require("@nats-io/obj"),
};
