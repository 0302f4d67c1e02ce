package topology

import (
	"cmp"
	"reflect"
	"slices"

	"anabranch.dev/state"
)

// Feature is a part of a topology: some stages, and their connections with each other and with the
// features that it builds on. A program or test links only the operators of the features that it includes.
//
// A feature's type should hold only the ports that other features connect to, which the tag shared selects.
// Go compiles the methods of an operator's tables again in every package that can reach the operator's type.
type Feature interface {
	// Attach includes the features that this one builds on, adds its stages and connects them.
	Attach(b *Builder)
}

// Include attaches a feature, unless the topology already has one of that type. It returns the one that
// the topology has, so every feature that builds on it gets the same stages.
func Include[F Feature](b *Builder, f F) F {
	if included, ok := b.features[reflect.TypeOf(f)]; ok {
		return included.(F)
	}
	b.features[reflect.TypeOf(f)] = f
	f.Attach(b)
	return f
}

// LeaveOpen lets the stages that have been added do without the features that were not included. As in
// a [Cut], their ports may stay unconnected, and a broadcast table that nothing publishes is empty.
// It hides forgotten connections, so it is for tests and experiments only.
func LeaveOpen(b *Builder) {
	for _, s := range b.plan.Stages {
		b.open = append(b.open, s.Name)
	}
}

// newUnpublishedTable returns the table that open stages read in place of one that nothing publishes.
func newUnpublishedTable(name string, newRow func() state.Visitable) *state.Table {
	return state.NewTable("unpublished", "broadcast:"+name, newRow)
}

// FixStageOrder puts the named stages first, in this order, whenever they were added. The others follow in
// the order in which they were added. A name that no stage has is passed over.
//
// The order of stages decides the order of some messages, and so what is stored. With a fixed order a
// stage can move to another [Feature]. Build then insists that every [Released] stage is named.
func FixStageOrder(b *Builder, stages ...string) { b.stageOrder = append(b.stageOrder, stages...) }

// sortStages applies [FixStageOrder] to the stages, and to their inputs and sinks.
func (b *Builder) sortStages() {
	if len(b.stageOrder) == 0 {
		return
	}
	for _, name := range b.released {
		if b.plan.stages[name] != nil && !slices.Contains(b.stageOrder, name) {
			b.faultf("stage %q: was released, but its position is not fixed; pass it to topology.FixStageOrder", name)
		}
	}
	rankOf := func(stage string) int {
		if at := slices.Index(b.stageOrder, stage); at >= 0 {
			return at
		}
		return len(b.stageOrder)
	}
	compare := func(x, y string) int { return cmp.Compare(rankOf(x), rankOf(y)) }
	slices.SortStableFunc(b.plan.Stages, func(x, y *Stage) int { return compare(x.Name, y.Name) })
	slices.SortStableFunc(b.plan.Inputs, func(x, y *Input) int { return compare(x.Port.Stage, y.Port.Stage) })
	slices.SortStableFunc(b.plan.Sinks, func(x, y *SinkLink) int { return compare(x.Port.Stage, y.Port.Stage) })
}
