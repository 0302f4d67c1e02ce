package ingest

// The tests of whole nodes, in package node, reach into this package through these methods. Nothing else calls them.

// TestingIsOpen reports whether this node knows of a group that has a partition of a topic open.
func (in *Inputs) TestingIsOpen(alias string) bool { return in.isOpen(alias) }

// TestingIsRead reports whether the list in force on this node has the topic with a Kafka name.
func (tp *Topics) TestingIsRead(name string) bool { return tp.table.Load().findTopic(name) != nil }
