package simload

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/lib/planted"
	"anabranch.dev/internal/testing/sim"
)

// DefaultActions is the default number of random actions per seed.
const DefaultActions = 80

// lossyPart divides the number of actions for the run with recoveries.
const lossyPart = 3

// Run simulates one seed: the shop, then under the wall clock the [Race], for every eighth seed [CompareOutage], for another eighth [RunRegrouped], for every
// sixteenth [RunOrders], for another sixteenth with several groups [RunResized], and for even seeds a smaller shop with recoveries. A trace shows them in that order.
func Run(cfg sim.Config, actions int) (*sim.Report, error) {
	if cfg.ReplayCommand == "" {
		cfg.ReplayCommand = replayCommand(cfg, actions)
	}
	build := New
	if cfg.Clock == core.ClockReplay {
		build = NewReplay
	}
	shop, err := build(actions)
	if err != nil {
		return nil, err
	}
	report, err := sim.Run(cfg, shop, shop.Check)
	if err != nil || cfg.Clock == core.ClockReplay {
		return report, err
	}
	race, err := NewRace()
	if err != nil {
		return report, err
	}
	cfg.Calm = true
	second, err := sim.Run(cfg, race, race.Check)
	if err != nil {
		return second, fmt.Errorf("race for the last units: %w", err)
	}
	report.Add(second)
	if cfg.Seed%8 == 1 && !slices.Contains(cfg.Without, sim.Outages) {
		compared, err := CompareOutage(cfg)
		if err != nil {
			return compared, err
		}
		report.Add(compared)
	}
	if cfg.Seed%16 == 3 {
		lived, err := RunOrders(cfg, max(actions/2, 1))
		if err != nil {
			return lived, fmt.Errorf("shop with shelves: %w", err)
		}
		report.Add(lived)
	}
	if cfg.Seed%8 == 5 && !slices.Contains(cfg.Without, sim.Regroups) {
		regrouped, err := RunRegrouped(cfg, actions)
		if err != nil {
			return regrouped, fmt.Errorf("shop that is regrouped: %w", err)
		}
		report.Add(regrouped)
	}
	if cfg.Seed%16 == 7 && cfg.Groups > 1 && !slices.Contains(cfg.Without, sim.Resizes) {
		resized, err := RunResized(cfg, actions)
		if err != nil {
			return resized, fmt.Errorf("shop that grows, loses a zone and shrinks: %w", err)
		}
		report.Add(resized)
	}
	if cfg.Seed%16 == 15 && cfg.Groups > 1 && !slices.Contains(cfg.Without, sim.Resizes) {
		healing := cfg
		healing.Heals = true
		healed, err := RunResized(healing, actions)
		if err != nil {
			return healed, fmt.Errorf("shop that loses a node and heals: %w", err)
		}
		report.Add(healed)
	}
	if cfg.Seed%16 == 11 && !slices.Contains(cfg.Without, sim.Links) {
		cut, err := runWithCuts(cfg, actions)
		if err != nil {
			return cut, fmt.Errorf("shop whose links are cut: %w", err)
		}
		report.Add(cut)
	}
	if cfg.Seed%2 == 1 || slices.Contains(cfg.Without, sim.Recoveries) {
		return report, nil
	}
	lossy, err := New(max(actions/lossyPart, 1))
	if err != nil {
		return report, err
	}
	cfg.Lossy = true
	third, err := sim.Run(cfg, lossy, lossy.CheckRecovered)
	if err != nil {
		return third, fmt.Errorf("most nodes lost for good: %w", err)
	}
	report.Add(third)
	return report, nil
}

// RunRegrouped simulates the shop in a cluster that is restored into other numbers of groups. All its checks still hold.
func RunRegrouped(cfg sim.Config, actions int) (*sim.Report, error) {
	shop, err := New(actions)
	if err != nil {
		return nil, err
	}
	cfg.Regroups = true
	return sim.Run(cfg, shop, shop.Check)
}

// RunResized simulates the shop in a cluster that grows, loses a zone and shrinks. All its checks still hold.
func RunResized(cfg sim.Config, actions int) (*sim.Report, error) {
	shop, err := New(actions)
	if err != nil {
		return nil, err
	}
	cfg.Resizes = true
	return sim.Run(cfg, shop, shop.Check)
}

// runWithCuts simulates the shop while one link after the other is cut. All its checks still hold.
func runWithCuts(cfg sim.Config, actions int) (*sim.Report, error) {
	shop, err := New(actions)
	if err != nil {
		return nil, err
	}
	cfg.Cuts = true
	return sim.Run(cfg, shop, shop.Check)
}

// replayCommand reruns a seed from a clone of the sources.
func replayCommand(cfg sim.Config, actions int) string {
	command := "go run "
	if bug := planted.Bug(); bug != "" {
		command = fmt.Sprintf("ANABRANCH_PLANTED_BUG='%s' go run -tags plantedbugs ", bug)
	}
	command += fmt.Sprintf("./cmd/anabranch sim --seed %d --groups %d", cfg.Seed, max(cfg.Groups, 1))
	if actions != DefaultActions {
		command += fmt.Sprintf(" --things %d", actions)
	}
	if len(cfg.Without) > 0 {
		command += " --without " + strings.Join(cfg.Without, ",")
	}
	if cfg.Clock == core.ClockReplay {
		command += " --clock replay"
	}
	return command
}
