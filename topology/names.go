package topology

import (
	"slices"
	"strings"
)

// Rows are stored under hashes of the names of their stage and table, so a stage or a table
// with another name is another one, and empty. Names here are "stage" or "stage/table".

// Released names stages and tables that users have rows of. Build refuses a topology in
// which one is neither there nor [Retired]. A name "stage<port" says that the release had the port that
// Build adds for [operators.Erase].
func Released(b *Builder, names ...string) { b.released = append(b.released, names...) }

// Retired gives up stages, with all their tables, or single tables. Their rows stay on disk,
// unread. Without it a node refuses a state with rows that its topology has no place for.
func Retired(b *Builder, names ...string) { b.plan.Retired = append(b.plan.Retired, names...) }

// InputsSince says that all input types but the older ones need a feature level. Below it they are
// refused before they reach the log, where a node of an older build would treat them differently.
func InputsSince(b *Builder, level uint64, older ...string) {
	b.inputLevels = append(b.inputLevels, inputLevel{level, older})
}

type inputLevel struct {
	level uint64
	older []string
}

func (b *Builder) findInputLevel(eventType string) (level uint64) {
	for _, l := range b.inputLevels {
		if !slices.Contains(l.older, eventType) {
			level = max(level, l.level)
		}
	}
	return level
}

// Names lists all stages and tables.
func (p *Plan) Names() (names []string) {
	for _, s := range p.Stages {
		names = append(names, s.Name)
	}
	for _, t := range p.Tables() {
		names = append(names, t.Stage+"/"+t.Name)
	}
	return names
}

func (b *Builder) checkNames() {
	names, retired := b.plan.Names(), b.plan.Retired
	for _, name := range b.released {
		stage, _, _ := strings.Cut(name, "/")
		if !strings.Contains(name, "<") && !slices.Contains(names, name) && !slices.Contains(retired, name) && !slices.Contains(retired, stage) {
			b.faultf("%q: was released and is missing: keep its name, or abandon its rows with topology.Retired", name)
		}
	}
	for _, name := range retired {
		if slices.Contains(names, name) {
			b.faultf("%q: is retired and in use", name)
		}
	}
}
