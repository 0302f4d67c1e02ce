// Package config holds the configuration of a node: its defaults, its checks, and the values that several
// parts derive from it. Package node offers it to programs under the same names.
//
// The parts share one [Config], and none changes it, so they read it without a lock. The package does no I/O.
//
// Start at [Config].
package config
