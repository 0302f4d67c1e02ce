package main

import (
	"fmt"
	"time"

	"anabranch.dev/internal/app/fit/value"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/policy"
	"anabranch.dev/state"
)

// bin sums up customers with a similar chance.
type bin struct{ customers, expected, buyers, squaredError, uncalibrated float64 }

// measureChances compares each earlier buyer's chance with whether they bought.
func measureChances(s *shop, data *sales) (bins [5]bin, all bin, err error) {
	buyers := findFirstBaskets(data.later, data.start.AddDate(0, 0, profile.ChanceDays))
	for name := range findFirstBaskets(data.past, data.start) {
		view, err := s.readCustomer(name)
		if err != nil {
			return bins, all, fmt.Errorf("read customer %s: %w", name, err)
		}
		chance, bought := float64(view.PurchaseChance)/float64(state.One), float64(min(1, len(buyers[name].Lines)))
		uncalibrated := chance
		if view.Calibration != nil {
			uncalibrated = float64(view.Calibration.ModelChance) / float64(state.One)
		}
		for _, b := range []*bin{&all, &bins[min(int(chance*float64(len(bins))), len(bins)-1)]} {
			*b = bin{b.customers + 1, b.expected + chance, b.buyers + bought, b.squaredError + (chance-bought)*(chance-bought), b.uncalibrated + uncalibrated}
		}
	}
	return bins, all, nil
}

// scoreBrier also returns the score of giving everybody the base rate, which only hindsight knows.
func (b bin) scoreBrier() (score, base float64) {
	rate := b.buyers / b.customers
	return b.squaredError / b.customers, rate * (1 - rate)
}

func printCalibration(s *shop, data *sales) error {
	if days := int(data.later[len(data.later)-1].Time.Sub(data.start).Hours()/24) + 1; days < profile.ChanceDays {
		fmt.Printf("\nThe sales end after %d of the chance's %d days, so too few customers have bought below.\n", days, profile.ChanceDays)
	}
	if err := printChances("built-in", s, data); err != nil {
		return err
	}
	var lines []value.Line
	for _, b := range data.past {
		if n := int64(len(b.Lines)); b.Customer != "" { // the chance does not depend on amounts
			lines = append(lines, value.Line{Customer: b.Customer, Time: state.TimeOf(b.Time), Units: n, Paid: state.Decimal(n) * state.One})
		}
	}
	value.SortLines(lines)
	p := *policy.Default(policy.NameValue).Value
	fitted, err := value.Fit(lines, int64(state.TimeOf(data.start)/state.Day)-1, &p)
	if err != nil {
		return fmt.Errorf("fit the value policy: %w", err)
	}
	p.Purchases = fitted.Policy.Purchases
	s.sendEvent("policy.published", &event.PolicyPublished{Name: policy.NameValue, Value: &p})
	s.advanceClock(data.start.Add(23 * time.Hour)) // without sales, so that the new model is surveyed
	if s.err != nil {
		return s.err
	}
	view, err := s.readCustomer(lines[0].Customer)
	if err != nil {
		return err
	}
	if k := view.Calibration; k != nil && k.Surveyed < state.TimeOf(data.start) {
		fmt.Println("\nThe fitted model was not surveyed within a day, so it has no chances to show.")
		return nil
	}
	return printChances("fitted", s, data)
}

func printChances(name string, s *shop, data *sales) error {
	bins, all, err := measureChances(s, data)
	if err != nil {
		return err
	}
	score, base := all.scoreBrier()
	fmt.Printf("\n%s value policy: Brier score %.4f, base rate's %.4f\n\n| chance | customers | expected | bought |\n|---|---|---|---|\n", name, score, base)
	printBin := func(name string, b bin) {
		fmt.Printf("| %s | %.0f | %.1f %% | %.1f %% |\n", name, b.customers, 100*b.expected/max(1, b.customers), 100*b.buyers/max(1, b.customers))
	}
	for i, b := range bins {
		printBin(fmt.Sprintf("%d–%d %%", 100*i/len(bins), 100*(i+1)/len(bins)), b)
	}
	printBin("all", all)
	return nil
}
