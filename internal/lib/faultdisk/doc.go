// Package faultdisk is the file and wall clock layer under everything durable: log,
// votes, snapshots, state and node identity.
//
// In a normal build its functions are those of package os. With the build tag faults, an
// attached directory is a [Disk] that tracks what was synced. Tests can then take the
// image a power loss would leave, fail any access, slow syncs and step the clock;
// control.go does so for other processes.
//
// The model is stricter than most disks. A directory entry is durable only once the
// directory is synced. Any subset of unsynced sectors may survive. Data whose sync
// failed never becomes durable, though it stays readable until power is lost.
//
// It owns no goroutine. Start at [Attach]; the model is in tree.go.
package faultdisk
