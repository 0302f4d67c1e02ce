package group

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// This file refuses a plan that has moved a stage or an input into or out of the reserved shards, where it would
// find none of its rows. The list in [topologyFile] tells that to every group, also to one without such rows.
// The rows themselves tell it where there is no list, as in a restore.

// place says whether a stage or an input is among those that decide together.
type place struct {
	what     string // such as `stage "inventory"`
	together bool
}

func stagePlace(s *topology.Stage) place { return place{fmt.Sprintf("stage %q", s.Name), s.Together} }

func inputPlace(plan *topology.Plan, alias string) place {
	return place{fmt.Sprintf("input %q", alias), plan.IsTopicTogether(alias)}
}

func (p place) String() string {
	if p.together {
		return p.what + " is on the reserved shards"
	}
	return p.what + " is outside the reserved shards"
}

// placesOf returns nothing without reserved shards, since all keys are hashed alike then.
func placesOf(cfg *core.Config) (places []place) {
	if cfg.Reserved == 0 {
		return nil
	}
	for _, s := range cfg.Plan.Stages {
		places = append(places, stagePlace(s))
	}
	for _, t := range cfg.Plan.Topics {
		if t.Input {
			places = append(places, inputPlace(cfg.Plan, t.Alias))
		}
	}
	return places
}

func listPlaces(cfg *core.Config) (names []string) {
	for _, p := range placesOf(cfg) {
		names = append(names, p.String())
	}
	return names
}

func refuseChangedPlaces(cfg *core.Config, formerNames []string) error {
	changed := map[place]bool{}
	for _, p := range placesOf(cfg) {
		if slices.Contains(formerNames, place{p.what, !p.together}.String()) {
			changed[p] = true
		}
	}
	return refusePlaces(cfg.Plan, changed)
}

// misplacedRows finds the stages and inputs that have rows on the wrong side of the reserved shards.
type misplacedRows struct {
	cfg    *core.Config
	stages map[state.StageID]place
	found  map[place]bool
	// misHashed counts the cells of a cluster without reserved shards that are not in their key's shard.
	misHashed int
}

func newMisplacedRows(cfg *core.Config) *misplacedRows {
	m := &misplacedRows{cfg: cfg, stages: map[state.StageID]place{}, found: map[place]bool{}}
	for _, s := range cfg.Plan.Stages {
		m.stages[s.ID] = stagePlace(s)
	}
	return m
}

func (m *misplacedRows) checkCell(id state.CellID) {
	if int(id.Shard) >= m.cfg.Shards { // a group's own shard has the broadcast tables of any stage
		return
	}
	p, ok := m.stages[id.Stage]
	if m.cfg.Reserved == 0 {
		if ok && id.Shard != state.ShardOf(id.Key, m.cfg.Shards) {
			m.misHashed++
		}
		return
	}
	if alias := core.InputOfCell(id); alias != "" && slices.ContainsFunc(m.cfg.Plan.Topics, func(t topology.Topic) bool { return t.Alias == alias }) {
		p, ok = inputPlace(m.cfg.Plan, alias), true
	}
	if ok && p.together != m.cfg.Sharding().IsReserved(id.Shard) {
		m.found[p] = true
	}
}

// errReservedUnknown is met by a backup whose manifest lacks the cluster's origin.
var errReservedUnknown = errors.New("the backup is from a cluster with reserved shards, but does not record how many: " +
	"save the backup again with this build's 'anabranch' command")

func (m *misplacedRows) refuseRows() error {
	if m.misHashed > 0 {
		return errReservedUnknown
	}
	return refusePlaces(m.cfg.Plan, m.found)
}

func refusePlaces(plan *topology.Plan, changed map[place]bool) error {
	if len(changed) == 0 {
		return nil
	}
	var list []string
	for p := range changed {
		list = append(list, p.String())
	}
	slices.Sort(list)
	return fmt.Errorf("%w: in topology %s %s, unlike in the stored state: "+
		"pass the same stages and topics as before to topology.Together and topology.TogetherTopics",
		ErrTopologyChanged, plan.Name, strings.Join(list, ", "))
}
