package verify

import "strings"

// meanings tells an administrator what each kind of finding means and what to do about it.
var meanings = map[Part]string{
	Identity: "The node will not start, or will start with the wrong identity. " +
		"Restore node.json from a backup of this node, or give the node an empty directory " +
		"and another id.",
	Record: "Log entries are unreadable. " + replaceAdvice,
	Log:    "Log entries are missing or inaccessible. " + replaceAdvice,
	Mark:   "The mark file, which records how far the log must reach, is unreliable. " + replaceAdvice,
	Meta:   "The replica may have lost its Raft vote. " + replaceAdvice,
	Snapshot: "The snapshot can't be restored or sent to another replica. " +
		"A running node with intact state takes a new snapshot automatically.",
	Manifest: "The state store's list of files has changed, so the node would read an older state. " + replaceAdvice,
	Table:    "A part of the state can't be read. " + replaceAdvice,
	Row:      "A row can't be read. " + replaceAdvice,
	Digest:   "The stored rows differ from the rows that were written. " + replaceAdvice,
	Applied:  "The log and the state do not match: entries between them are missing. " + replaceAdvice,
	Note:     "An earlier run found the replica damaged, and it stays out of use. " + replaceAdvice,
	Core:     bugAdvice, Invariant: bugAdvice,
	Replicas: "Replicas at the same log index must be identical. " +
		"The replica that differs from the majority is wrong. " + replaceAdvice,
}

// Advice shared by several findings.
const (
	replaceAdvice = "Start the node: it quarantines the replica and copies a new replica from the other nodes. " +
		"A single-node cluster does not start: restore a backup."
	bugAdvice = "The files are intact, but a bug wrote incorrect data, which would affect all replicas. " +
		"Keep the directory and report the bug; 'anabranch verify ADDR' shows whether the other replicas have " +
		"the same data."
)

// logPart is the part that a place in a log belongs to.
func logPart(place string) Part {
	switch {
	case strings.HasPrefix(place, "log record"):
		return Record
	case place == "log/mark":
		return Mark
	case place == "log/wal-meta.db":
		return Meta
	}
	return Log
}

// statePart is the part that a place in a state belongs to.
func statePart(place string) Part {
	switch {
	case place == "state manifest":
		return Manifest
	case strings.HasPrefix(place, "state shard"):
		return Digest
	case strings.HasPrefix(place, "state row"):
		return Row
	}
	return Table
}
