package group

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/faultdisk"
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/internal/lib/stored"
	"anabranch.dev/state"
	"anabranch.dev/topology"
)

// ErrTopologyChanged means that the state has rows of a stage or table that the plan
// lacks, or would look for in other shards. The files are not damaged.
var ErrTopologyChanged = errors.New("a stage or a table was renamed or removed")

// topologyFile lists the stages and tables that the state was last opened with. It spares
// reading all keys at each start, and gives names to ids. The rows decide, not the list: a
// node may go back from a build whose new tables are still empty.
const topologyFile = "topology.json"

type topologyNames struct {
	Names []string `json:"names"`
}

var topologyFormat = stored.Format{VersionMember: "version", Version: 1, First: 1}

// checkTopology refuses a state that has rows of stages or tables unknown to the plan.
func checkTopology(cfg *Config, store Store, level uint64) error {
	path, names := filepath.Join(cfg.Dir, topologyFile), append(storedNames(cfg.Core.Plan), listPlaces(&cfg.Core)...)
	var before topologyNames
	text, err := faultdisk.ReadFile(path)
	if err == nil {
		_, err = topologyFormat.Read(text, &before)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		cfg.Log.Warn("rebuilding the list of stages and tables", "file", path, "err", err)
	}
	if slices.Equal(before.Names, names) {
		return nil
	}
	if err := refuseHiddenRows(cfg.Core.Plan, before.Names); err != nil && level >= feature.Blocks {
		return err
	}
	if err := refuseChangedPlaces(&cfg.Core, before.Names); err != nil {
		return err
	}
	if !onlyAddsNames(&cfg.Core, before.Names, names) {
		if err := refuseUnknownRows(store, &cfg.Core, before.Names); err != nil {
			return err
		}
	}
	o, err := topologyFormat.Write(topologyNames{names}, nil)
	if err != nil {
		return err
	}
	return writeSynced(path, o.MarshalIndent())
}

// onlyAddsNames reports whether the plan finds every row that the former one did, as after most upgrades.
// No key need be read then, which would take as long as the state is large.
func onlyAddsNames(cfg *core.Config, former, names []string) bool {
	isDropped := func(name string) bool { return !slices.Contains(names, name) }
	if len(former) == 0 || slices.ContainsFunc(former, isDropped) {
		return false
	}
	isNewPlace := func(p place) bool { return cfg.Reserved > 0 && !slices.Contains(former, p.String()) }
	for _, s := range cfg.Plan.Stages {
		// A stage that was retired is listed without its tables and its place, so nobody has checked its rows.
		isTable := func(name string) bool {
			return strings.HasPrefix(name, s.Name+"/") && !slices.Contains(cfg.Plan.Retired, name)
		}
		hasFirstTable := slices.ContainsFunc(names, isTable) && !slices.ContainsFunc(former, isTable)
		if slices.Contains(former, s.Name) && (hasFirstTable || isNewPlace(stagePlace(s))) {
			return false
		}
	}
	// An input that returns may have left rows too.
	return !slices.ContainsFunc(cfg.Plan.Topics, func(t topology.Topic) bool { return t.Input && isNewPlace(inputPlace(cfg.Plan, t.Alias)) })
}

// storedNames returns all names that rows may be stored under, sorted.
func storedNames(plan *topology.Plan) []string {
	names := slices.Concat(plan.Names(), plan.Retired)
	for _, t := range core.Tables(plan) {
		names = append(names, t.Stage, t.Stage+"/"+t.Name)
		if t.Inline {
			names = append(names, inlineName(t))
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func inlineName(t *state.Table) string { return t.Stage + "/" + t.Name + " (inline)" }

// refuseHiddenRows refuses a table that is no longer inline, because its inline rows would not be found.
func refuseHiddenRows(plan *topology.Plan, formerNames []string) error {
	for _, t := range core.Tables(plan) {
		if !t.Inline && slices.Contains(formerNames, inlineName(t)) {
			return fmt.Errorf("%w: table %q of topology %s was inline: declare it with operators.Inline again, or retire it and use a new table",
				ErrTopologyChanged, t.Stage+"/"+t.Name, plan.Name)
		}
	}
	return nil
}

func namesByID(names []string) map[uint32]string {
	byID := map[uint32]string{}
	for _, name := range names {
		byID[state.IDOf(name)] = name
	}
	return byID
}

// refuseUnknownRows scans all keys for rows that the plan would not find. formerNames make the error readable.
func refuseUnknownRows(store Store, cfg *core.Config, formerNames []string) error {
	plan, misplaced := cfg.Plan, newMisplacedRows(cfg)
	type owner struct{ stage, table uint32 } // without a table if the stage is unknown
	known, retired, rows := namesByID(storedNames(plan)), namesByID(plan.Retired), map[owner]int{}
	err := store.ScanKeys(func(cell state.CellID, table state.TableID) {
		misplaced.checkCell(cell)
		switch o := (owner{uint32(cell.Stage), uint32(table)}); {
		case known[o.stage] == "":
			rows[owner{stage: o.stage}]++
		case known[o.table] == "" && retired[o.stage] == "":
			rows[o]++
		}
	})
	if err != nil || len(rows) == 0 {
		return cmp.Or(err, misplaced.refuseRows())
	}
	former := namesByID(formerNames)
	name := func(id uint32) string {
		if former[id] == "" {
			return fmt.Sprintf("%#08x (state.IDOf its name)", id)
		}
		return fmt.Sprintf("%q", former[id])
	}
	var list []string
	for o, n := range rows {
		if o.table == 0 {
			list = append(list, fmt.Sprintf("stage %s (rows: %d)", name(o.stage), n))
		} else {
			list = append(list, fmt.Sprintf("table %s of stage %q (rows: %d)", name(o.table), known[o.stage], n))
		}
	}
	slices.Sort(list)
	return fmt.Errorf("%w: topology %s is missing %s: "+
		"run a build with the former names, or abandon the rows with topology.Retired",
		ErrTopologyChanged, plan.Name, strings.Join(list, ", "))
}
