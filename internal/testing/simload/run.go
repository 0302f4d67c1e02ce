package simload

import (
	"fmt"
	"slices"
	"strings"

	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/planted"
	"anabranch.dev/internal/testing/sim"
)

// Things is how many things happen in the shop of one seed, if nobody wants
// another number.
const Things = 80

// lossyPart is by how much smaller the shop is that loses most of its nodes.
const lossyPart = 3

// Run simulates one seed: the shop, and under the wall clock the race for the
// last two units, and for even seeds a smaller shop that loses most of its nodes for
// good. A trace shows one after the other.
func Run(cfg sim.Config, things int) (*sim.Report, error) {
	if cfg.Again == "" {
		cfg.Again = again(cfg, things)
	}
	build := New
	if cfg.Clock == core.ClockReplay {
		build = NewReplay
	}
	shop, err := build(things)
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
	if cfg.Seed%2 == 1 || slices.Contains(cfg.Without, sim.Recoveries) {
		return report, nil
	}
	lossy, err := New(max(things/lossyPart, 1))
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

// again is the command that runs a seed again, from a clone of the sources.
func again(cfg sim.Config, things int) string {
	command := "go run "
	if bug := planted.Bug(); bug != "" {
		command = fmt.Sprintf("ANABRANCH_PLANTED_BUG='%s' go run -tags plantedbugs ", bug)
	}
	command += fmt.Sprintf("./cmd/anabranch sim --seed %d --groups %d", cfg.Seed, max(cfg.Groups, 1))
	if things != Things {
		command += fmt.Sprintf(" --things %d", things)
	}
	if len(cfg.Without) > 0 {
		command += " --without " + strings.Join(cfg.Without, ",")
	}
	if cfg.Clock == core.ClockReplay {
		command += " --clock replay"
	}
	return command
}
