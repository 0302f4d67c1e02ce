package main

import (
	"fmt"
	"slices"
	"time"

	"anabranch.dev/internal/app/fit/neighbours"
	"anabranch.dev/operators/customer/profile"
	"anabranch.dev/operators/event"
)

// monthlyChances sums up the chances of all earlier buyers at the start of a month.
type monthlyChances struct {
	start time.Time
	bin
}

// measureMonths lives through the sales under the built-in policy. It reads the chances at the start of each month from
// data.start on, as long as the sales cover their days.
func measureMonths(data *sales) (months []monthlyChances, err error) {
	s, err := openShop(data, nil, "")
	if err != nil {
		return nil, err
	}
	all := slices.Concat(data.past, data.later)
	end, sold := all[len(all)-1].Time, len(data.past)
	for start := data.start; !end.Before(start.AddDate(0, 0, profile.ChanceDays-1)); start = start.AddDate(0, 1, 0) {
		earlier := slices.IndexFunc(all, func(b neighbours.Basket) bool { return !b.Time.Before(start) })
		s.sellBaskets(all[sold:earlier])
		s.advanceClock(start)
		s.sendEvent("location", &event.Location{Location: store}) // log time moves only with an entry
		sold = earlier
		_, sum, err := measureChances(s, &sales{start: start, past: all[:earlier], later: all[earlier:]})
		if err != nil {
			return nil, err
		}
		months = append(months, monthlyChances{start, sum})
	}
	return months, s.err
}

func judgeChances(path, firstMonth string) error {
	data, err := readSales(path, firstMonth)
	if err != nil {
		return err
	}
	months, err := measureMonths(data)
	if err != nil {
		return err
	}
	fmt.Println("| month | customers | model alone | mean chance | bought | error | Brier score | base rate's |\n|---|---|---|---|---|---|---|---|")
	for _, m := range months {
		score, base := m.scoreBrier()
		fmt.Printf("| %s | %.0f | %.1f %% | %.1f %% | %.1f %% | %+.0f %% | %.4f | %.4f |\n", m.start.Format("2006-01"), m.customers,
			100*m.uncalibrated/m.customers, 100*m.expected/m.customers, 100*m.buyers/m.customers, 100*(m.expected/m.buyers-1), score, base)
	}
	return nil
}
