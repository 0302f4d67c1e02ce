package gate

import (
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Sensors is what a location has learned about its RFID readers and its POS.
type Sensors struct {
	Location string `v:"location"`

	// The share of tags that recent handheld counts have read, or 0 before the first count.
	ReadRate state.Decimal `v:"read_rate"`
	Counts   int64         `v:"counts"` // the count sessions so far

	MatchedSales int64      `v:"matched_sales"`       // the recent sales on which the POS figures rest
	TillDelay    state.Time `v:"pos_delay_us"`        // how long after it happened a sale usually arrives
	ClockOffset  state.Time `v:"pos_clock_offset_us"` // by how much the POS clock is fast; negative if it is slow
	AlertWait    state.Time `v:"alert_wait_us"`       // how long an `unsold_exit` alert waits for late sales
	OfflineSince state.Time `v:"pos_offline_since"`   // since when the POS appears to be offline, if it does

	AlertedTags    int64         `v:"alerted_tags"`    // the tags in recent `unsold_exit` alerts
	WithdrawnShare state.Decimal `v:"withdrawn_share"` // the share of those tags that was withdrawn

	Exits []ExitSignals `v:"exits"` // the signals at each exit
	// The unsold tags that an exit keeps reading; at most 200.
	NearExit []NearbyTag `v:"near_exit"`
	// The number of unsold tags near an exit, including those that are not listed.
	NearExitTotal int64 `v:"near_exit_total"`
}

// ExitSignals is what one exit has learned. A signal is the peak RSSI, plus 3 dB for each doubling of the reads. A reader
// without RSSI starts from -60 dBm.
type ExitSignals struct {
	Zone        string `v:"zone"`
	Paid        int64  `v:"paid"`              // the recent passages that a sale, shipment or transfer explained
	UsualSignal int64  `v:"usual_signal_dbm"`  // the median signal of those passages, or 0
	IgnoreBelow int64  `v:"ignored_below_dbm"` // weaker signals raise no alert; 0 if all signals do
}

const (
	// Limit (api): Tags near an exit, and exits, that a `sensors` lookup lists.
	// Beyond (refusal): The lists are cut. `near_exit_total` counts all tags.
	maxShownTags = 200
	// nearbyKept outlasts the night, in which nobody moves the goods and an exit may not read them.
	nearbyKept = state.Day
	// learnedKept is how long a location without sales, passages or counts remembers what it has learned.
	learnedKept = 400 * state.Day
)

func (o *Operator) recordNearby(c operators.Context, e *NearbyTag) error {
	o.nearby.Set(c, e.Tag.EPC, *e)
	return nil
}

func (o *Operator) recordReadRate(c operators.Context, e *event.CountRated) error {
	o.readRate.Set(c, "", *e)
	return nil
}

func (o *Operator) answerSensors(r operators.Reader, _ *operators.NoQuestion) (*Sensors, error) {
	if o.doors.Count(r)+o.readRate.Count(r) == 0 {
		return nil, nil
	}
	t := o.readTills(r)
	s := &Sensors{Location: r.Key(), MatchedSales: t.Delay.Sales, AlertWait: roundToSeconds(t.Delay.findWait())}
	s.ClockOffset = roundToSeconds(t.Clock.findOffset())
	if t.Clock.Lag != 0 { // prompt sales that name their tags show the clock, but no lag
		s.TillDelay = roundToSeconds(max(0, t.Clock.Lag+t.Clock.findOffset()))
	}
	if t.areOffline(r.LogTime()) {
		s.OfflineSince = t.Outage.Since
	}
	if rate, _ := o.readRate.Get(r, ""); rate.Expected > 0 {
		s.ReadRate, s.Counts = event.RoundShare(rate.Expected-rate.Missed, rate.Expected), rate.Sessions
	}
	if tally, _ := o.alertTally.Get(r, ""); tally.Alerted > 0 {
		s.AlertedTags, s.WithdrawnShare = tally.Alerted, event.RoundShare(tally.Withdrawn, tally.Alerted)
	}
	doors, _ := o.doors.Page(r, "", "", maxShownTags)
	for i := range doors {
		s.Exits = append(s.Exits, doors[i].describeSignals())
	}
	s.NearExit, _ = o.nearby.Page(r, "", "", maxShownTags)
	s.NearExitTotal = int64(o.nearby.Count(r))
	return s, nil
}

func roundToSeconds(t state.Time) state.Time { return t / state.Second * state.Second }

func (d *Door) describeSignals() ExitSignals {
	s := ExitSignals{Zone: d.Zone, Paid: d.sumPaid()}
	if threshold := d.findThreshold(); threshold > 0 {
		s.IgnoreBelow = event.WeakestDBm + threshold*bandWidth
	}
	for i, below := 0, int64(0); 2*below < s.Paid; i++ {
		below += d.Bands[i].Paid
		s.UsualSignal = event.WeakestDBm + d.Bands[i].Index*bandWidth + bandWidth/2
	}
	return s
}
