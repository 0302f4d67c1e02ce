// Package assembly builds a node from its parts: codec, store, connectors, decoder and
// topic names. It is the only package that knows them all; the commands, the entry points and
// the benchmarks use it. It knows no topology: the caller brings the plan.
//
// It starts nothing: [Open] returns a node and [OpenCluster] several, which the caller
// runs and stops. [DataDir] is a process's locked data directory, and [Tune] sets up the
// Go runtime.
//
// Start at [Open].
package assembly
