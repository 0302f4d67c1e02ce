package main

import "time"

// The rates here and in the other generator files of the store are assumptions. Don't tune them to a result.
const (
	learningDays = 2 // which are not scored

	opensAt     = 9 * time.Hour
	closesAt    = 19 * time.Hour
	deliveredAt = 7 * time.Hour
	countedAt   = 21 * time.Hour
	checkedAt   = 23 * time.Hour // promised stock, after the day's count

	// Days count from 0.
	lossDay       = 2 // before the third count
	outageDay     = 3
	fifthCountDay = 4
	incompleteDay = 5 // the count ends after one of four zones
	lostUploadDay = 7

	outageStart = outageDay*day + 12*time.Hour
	outageEnd   = outageStart + 3*time.Hour
	outageCycle = 10 * day // after which the outage recurs

	theftPercent = 3 // of departures
	lossPercent  = 5 // of SKUs, which lose one unit that no reader sees leave
)

var (
	usualDepths = []int{1, 1, 2, 3, 4, 6, 8, 12}
	deepDepths  = []int{30, 40, 50, 60, 80, 100}
	storeZones  = []string{"women", "men", "kids", "backroom"} // in the order of a count's walk
)

// scenario says which store to generate.
type scenario struct {
	name       string
	days, skus int
	depths     []int // units per SKU
	departures int   // tags that leave each day

	isNoisy      bool // strays, late tills, lingering, returns, reads through walls and failed counts
	hasLosses    bool // see lossPercent
	hasPhones    bool
	hasWrongBook bool // for a third of the SKUs
	hasHardTags  bool

	isOnlyCounted bool // its exits are not scored
}

var (
	// Its 30 scored days have about 440 thefts. With a third as many, a share varies by 2.5 points from seed to seed.
	noisyStore = scenario{name: "Noisy store", days: 32, skus: 300, depths: usualDepths, departures: 500,
		isNoisy: true, hasLosses: true, hasPhones: true}
	cleanStore = scenario{name: "Clean store", days: 12, skus: 300, depths: usualDepths, departures: 500}

	// These are the noisy store with a further difficulty for its counts.
	wrongBookStore = scenario{name: "Wrong book", days: fifthCountDay + 1, skus: 300, depths: usualDepths,
		departures: 500, isNoisy: true, hasLosses: true, isOnlyCounted: true, hasWrongBook: true}
	hardTagStore = scenario{name: "Hard tags", days: fifthCountDay + 1, skus: 300, depths: usualDepths,
		departures: 500, isNoisy: true, hasLosses: true, isOnlyCounted: true, hasHardTags: true}
	deepStore = scenario{name: "Deep stock", days: fifthCountDay + 1, skus: 300, depths: deepDepths,
		departures: 500, isNoisy: true, hasLosses: true, isOnlyCounted: true}
)

// withoutPhones has the same goods, tills and reads, because phones have a random stream of their own.
func (s scenario) withoutPhones() scenario {
	s.hasPhones = false
	return s
}

// withPhonesOnly has the same phones.
func (s scenario) withPhonesOnly() scenario {
	return scenario{name: s.name, days: s.days, hasPhones: true}
}

func dayStart(d int) time.Duration { return time.Duration(d) * day }
