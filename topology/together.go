package topology

import "slices"

// Together names stages that decide together. A cluster that is founded with such a plan reserves shards
// for their keys and keeps those in one group, so a message between them never waits for another commit.
// A cluster that was founded without reserved shards goes on hashing all keys alike.
//
// Once shards are reserved, a stage that has rows can neither join nor leave. A new stage may be either.
func Together(b *Builder, stages ...string) { b.togetherStages = append(b.togetherStages, stages...) }

// TogetherTopics names the input topics that are read by the group of the stages that are [Together].
// Their events reach those stages in the commit that takes them in.
func TogetherTopics(b *Builder, aliases ...string) {
	b.togetherTopics = append(b.togetherTopics, aliases...)
}

func (b *Builder) markTogether() {
	for _, name := range b.togetherStages {
		if s := b.plan.stages[name]; s != nil {
			s.Together = true
		} else {
			b.faultf("stage %q: is passed to topology.Together, but the plan has no such stage", name)
		}
	}
	for _, alias := range b.togetherTopics {
		switch t := b.topics[alias]; {
		case t == nil || !t.Input:
			b.faultf("topic %q: is passed to topology.TogetherTopics, but is not an input of the plan", alias)
		case !b.plan.HasTogether():
			b.faultf("topic %q: is passed to topology.TogetherTopics, but no stage is passed to topology.Together", alias)
		default:
			t.Together = true
		}
	}
	for _, i := range b.plan.Inputs {
		s := b.plan.stages[i.Port.Stage]
		i.Together = s != nil && s.Together
	}
}

// HasTogether reports whether any stages are [Together].
func (p *Plan) HasTogether() bool {
	return slices.ContainsFunc(p.Stages, func(s *Stage) bool { return s.Together })
}

// IsTogether reports whether there is a stage of that name, and it is among those that are [Together].
func (p *Plan) IsTogether(stage string) bool {
	s := p.stages[stage]
	return s != nil && s.Together
}

// IsTopicTogether reports whether an input topic is among the [TogetherTopics].
func (p *Plan) IsTopicTogether(alias string) bool {
	return slices.ContainsFunc(p.Topics, func(t Topic) bool { return t.Together && t.Alias == alias })
}
