package event

import (
	"slices"
	"strings"
)

// A person's history has one fact for each line of a shipment. From feature.JoinedShipments on these travel and
// are stored joined, as one fact with an item for each line. The ID of a line's fact is that of the
// shipment followed by the line's number, and the ID of a joined fact has all its lines' numbers.
// Each part of an ID ends with a zero byte.

// FactShipped is the kind of fact for a shipped line.
const FactShipped = "order.shipped"

// SourceAllocation is the source of the facts that an order reports about its lines.
const SourceAllocation = "allocation"

// The sources of the facts that are derived from a person's beacon pings or clicks.
const (
	SourceVisit   = "visit"
	SourceSession = "trail"
)

// HasSharedID reports whether facts of other people can have the same source and id. The id of a visit or session is
// its place and time.
func (f *Fact) HasSharedID() bool {
	return f.ID == "" || f.Source == SourceVisit || f.Source == SourceSession
}

// IsJoined reports whether f stands for the facts that [Fact.Lines] yields.
func (f *Fact) IsJoined() bool {
	return f.Kind == FactShipped && f.Source == SourceAllocation && f.SKU == "" && len(f.Items) > 0
}

// CountLines returns how many facts f stands for.
func (f *Fact) CountLines() int {
	if f.IsJoined() {
		return len(f.Items)
	}
	return 1
}

// BaseID returns the ID without the line numbers of a joined fact.
func (f *Fact) BaseID() string {
	if !f.IsJoined() {
		return f.ID
	}
	end := len(f.ID)
	for range f.Items {
		end = strings.LastIndexByte(f.ID[:max(0, end-1)], 0) + 1
	}
	return f.ID[:end]
}

// Lines yields the facts that a joined fact stands for, and any other fact itself.
func (f *Fact) Lines(yield func(Fact) bool) {
	if !f.IsJoined() {
		yield(*f)
		return
	}
	line, base := *f, f.BaseID()
	numbers := f.ID[len(base):]
	for _, item := range f.Items {
		end := strings.IndexByte(numbers, 0) + 1
		line.ID, numbers = base+numbers[:end], numbers[end:]
		if line.NarrowTo(item); !yield(line) {
			return
		}
	}
}

// FirstID returns the ID of the first fact that f stands for.
func (f *Fact) FirstID() string {
	base := len(f.BaseID())
	return f.ID[:base+strings.IndexByte(f.ID[base:], 0)+1]
}

// WithLines returns a joined fact with other lines of its shipment, at least one.
func (f *Fact) WithLines(lines []Fact) *Fact {
	joined, base := *f, f.BaseID()
	id := []byte(base)
	joined.Items = make([]FactItem, 0, len(lines))
	for i := range lines {
		id = append(id, lines[i].ID[len(base):]...)
		joined.Items = slices.AppendSeq(joined.Items, lines[i].Goods)
	}
	joined.ID = string(id)
	return &joined
}
