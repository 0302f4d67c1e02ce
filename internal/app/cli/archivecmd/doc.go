// Package archivecmd holds the command archive, which lists, verifies and restores what a cluster has archived.
//
// It only reads the archive and Kafka, and opens no node's data directory, so it is harmless beside a running
// cluster. The replay belongs to engine/archive/restore.
//
// Start at [NewArchive]. Files are named after their commands.
package archivecmd
