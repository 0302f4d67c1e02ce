package sourcing

import (
	"anabranch.dev/operators/atlas"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/hold"
	"anabranch.dev/operators/placeset"
	"anabranch.dev/state"
)

// timetable says for [bounds] on which day each numbered place would take an order's parcel, and how busy it is then.
// It has the assessor schedule one place of each calendar, when the first of them is asked about.
type timetable struct {
	isPlain bool // no place has dates or a limit, so it need not be asked

	assessor  assessor
	request   Request
	probe     probe
	chain     *chain
	laterDays int

	calendars []calendarDays
	edition   uint64     // counts the orders
	onlyDay   *parcelDay // see [timetable.hasOneDay]
}

// calendarDays are the days on which the places of a calendar could take the parcel: the first, and those that they turn to if they are full.
type calendarDays struct {
	edition uint64
	planned int
	days    [MaxParcelDays]parcelDay
}

// parcelDay is one such day.
type parcelDay struct {
	isOpen   bool // it keeps the promise
	schedule *Schedule
	loadsKey string // empty if the parcel takes no capacity
	loads    placeset.Loads
	isAsked  bool // the order has the loads
}

func (t *timetable) begin(a *assessor, c *chain, laterDays int) {
	t.isPlain = !a.hasOptions && !c.anyLimited && !(c.anyPriced && a.Policy.Currency != "")
	if t.isPlain {
		return
	}
	t.assessor, t.request, t.probe = *a, *a.Request, probe{Order: a.Order}
	t.assessor.Request, t.request.Order = &t.request, &t.probe
	t.chain, t.laterDays, t.calendars = c, laterDays, resizeBuffer(t.calendars, c.calendars)
	t.edition++
}

// pickDay returns the first day on which a place is not known to be full, and the least price of its capacity. The day is
// nil if there is none, and otherwise valid until the next call.
func (t *timetable) pickDay(place int) (_ *parcelDay, capacityPrice state.Decimal) {
	calendar, limit := &t.calendars[t.chain.calendarOf[place]], t.chain.limits[place]
	if calendar.edition != t.edition || t.request.isCollectedAtSource() { // a pickup also depends on the opening hours
		calendar.edition, calendar.planned = t.edition, 0
	}
	for try := 0; try <= t.laterDays; try++ {
		day := &calendar.days[try]
		if try == calendar.planned {
			*day = t.planDay(&t.assessor.network.Atlas.Places[place], try)
			calendar.planned++
		}
		if !day.isOpen {
			break
		}
		if limit == 0 || day.loadsKey == "" {
			return day, 0
		}
		if taken := day.loads.ParcelsAt(place); taken < limit {
			return day, priceCapacity(t.request.Policy.CapacityPrice, taken, limit)
		}
	}
	return nil, 0
}

// hasOneDay reports whether every place that is not full takes the parcel on one and the same day, as in most chains.
// [timetable.priceLoad] then does the work of pickDay.
func (t *timetable) hasOneDay() bool {
	if t.chain.calendars != 1 || t.laterDays > 0 || t.request.isCollectedAtSource() {
		return false
	}
	t.pickDay(0) // which plans the day
	t.onlyDay = &t.calendars[0].days[0]
	return t.onlyDay.isOpen
}

// priceLoad returns the least price of a place's capacity on the only day.
func (t *timetable) priceLoad(place int) state.Decimal {
	taken, limit := t.onlyDay.loads.ParcelsAt(place), t.chain.limits[place]
	if taken == 0 || limit == 0 {
		return 0
	}
	return priceCapacity(t.request.Policy.CapacityPrice, min(taken, limit), limit)
}

// findCommonLoads returns the key of the loads that the bounds of all limited places lack, or "".
func (t *timetable) findCommonLoads() string {
	if t.isPlain || !t.chain.anyLimited || !t.hasOneDay() || t.onlyDay.isAsked {
		return ""
	}
	return t.onlyDay.loadsKey
}

// findMissingLoads returns the key of the loads that a place's bound lacks, or "".
func (t *timetable) findMissingLoads(place int) string {
	if t.isPlain || t.chain.limits[place] == 0 {
		return ""
	}
	if day, _ := t.pickDay(place); day != nil && !day.isAsked {
		return day.loadsKey
	}
	return ""
}

// planDay schedules a place as if it had a limit, and were full on so many days.
func (t *timetable) planDay(at *atlas.Place, fullDays int) parcelDay {
	row := *rowOf(at)
	row.DailyCapacity = 1
	p, why := Place{Site: &Site{Location: at.Location, row: &row}}, ""
	t.probe.fullDays, t.probe.askedDays = fullDays, 0
	if t.assessor.needsOptions(&row) {
		why = t.assessor.schedulePlace(&p, &row, 0)
	} else {
		why = t.assessor.scheduleLimited(&p, 0)
	}
	day := parcelDay{isOpen: why == "" && (fullDays == 0 || t.probe.askedDays > fullDays), schedule: p.Schedule}
	if day.isOpen && p.Capacity != "" {
		day.loadsKey = hold.LoadsKey(p.Capacity)
		day.loads, day.isAsked = t.probe.ReadLoads(day.loadsKey)
	}
	return day
}

// probe is an order that finds the first days of a capacity full, and has not asked the next.
type probe struct {
	Order
	fullDays, askedDays int
}

var fullCapacity = event.Available{OnHand: 1, Reserved: 1}

// ReadCapacity implements [Order].
func (p *probe) ReadCapacity(string) (parcels *event.Available, claimed bool) {
	p.askedDays++
	if p.askedDays <= p.fullDays {
		return &fullCapacity, false
	}
	return nil, false
}
