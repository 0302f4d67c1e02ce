// Package runcmd holds the commands that run until they are stopped: serve runs one node, kafka the
// embedded broker, and dev both, with a demo beside them.
//
// Each acquires everything that can fail before anything runs, owns its goroutines, and returns once all of
// them have stopped. The package knows no topology: a [nodeconfig.Blueprint] and a [Sample] bring that.
//
// Start at [NewServe]. Files are named after their commands, and shutdown.go has the order of stopping.
package runcmd
