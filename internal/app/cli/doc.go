// Package cli is the command line that every topology gets. It puts the commands of the packages
// below it together, and adds those that describe the program or are derived from its plan:
// topology, version, get, list and query.
//
// A command turns flags into calls of the engine or of a node's HTTP API, and prints
// the result. It holds no business rules: all that depends on the topology comes in
// through [Program], and each command is given only the part of it that it needs.
//
// The commands for any topology:
//
//	runcmd       dev, serve and kafka
//	clustercmd   cluster and verify
//	snapshotcmd  snapshot
//	eventcmd     event, tail and dead-letters
//	topiccmd     topic
//	secretcmd    key and token
//
// What they share:
//
//	ui          the root command, exit codes, output formats, tables, progress
//	api         the HTTP client
//	nodeconfig  a node's configuration, from the program and from its file
//	tokenfile   files of API tokens
//	clitest     helpers for tests of commands
//
// The commands about retail, which this package does not import:
//
//	retailcmd  get, order, policy and others; sample is its shop for dev
//	toolcmd    bench, sim, replay and fit
//
// Start at [Program]. Files are named after their commands.
package cli
