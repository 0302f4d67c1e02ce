package rfid

import (
	"math"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/reference"
	"anabranch.dev/state"
)

// readerRounds are the latest rounds of a reader's antennas. They share a row because they
// advance together.
type readerRounds struct {
	Antennas []latestRound `v:"antennas"`
}

type latestRound struct {
	Antenna  int64      `v:"antenna"`
	ID       uint64     `v:"id"`
	Round    int64      `v:"round"`
	Interval int64      `v:"interval"`
	Begun    state.Time `v:"begun"` // log time
}

// sweepState paces a bucket's sweeps. Reports earn the tags that a sweep looks at, so its cost
// per read is bounded, and there is no timer while nothing reports.
type sweepState struct {
	Credit    int64      `v:"credit"`    // in reads
	Scheduled state.Time `v:"scheduled"` // when the timer was set; 0: it is not
	Lagged    state.Time `v:"lagged"`    // when a report last came late
	Next      string     `v:"next"`      // the row at which a sweep continues
}

const (
	sweepDelay       = event.Epoch * 9 / 10
	sweepStep        = 2048 // tags per call
	freeSweepTags    = 512
	readsPerSweptTag = 2
	readsPerRound    = 32 // the credit of a round, so that an emptied shelf is swept too

	// stepVanished is less than sweepStep, since each calls its tag and its SKU.
	//
	// Limit (stores): RFID tags per location marked as no longer seen in one step (2,048 under the replay clock).
	// Beyond (steps): The rest follow a millisecond later.
	stepVanished = 256

	// In a backlog one partition runs ahead of another, whose tags would seem to be missed. So a
	// sweep waits until no report has been later than maxLag for that long, or for maxSweepWait.
	maxLag       = 5 * state.Second
	maxSweepWait = state.Minute

	// retiredRound is the round of an antenna that no longer looks at its zone.
	retiredRound = math.MaxInt64
)

// recordRounds reports whether an antenna has begun a round.
func (o *Bucket) recordRounds(c operators.Context, antennas []antennaRound) (advanced bool) {
	reader := antennas[0].Antenna.Reader
	row, _ := o.rounds.Get(c, reader)
	rounds := row.Antennas
	for i := range antennas {
		a := &antennas[i]
		at := slices.IndexFunc(rounds, func(r latestRound) bool { return r.Antenna == a.Antenna.Antenna })
		if at < 0 || rounds[at].ID != a.ID {
			o.homes.Set(c, operators.RowNumber(a.ID), a.Antenna)
		} else if a.Round <= rounds[at].Round {
			continue
		}
		if !advanced {
			rounds = slices.Clone(rounds)
		}
		if at < 0 {
			at, rounds = len(rounds), append(rounds, latestRound{})
		}
		rounds[at], advanced = latestRound{Antenna: a.Antenna.Antenna, ID: a.ID, Round: a.Round, Interval: a.Interval, Begun: c.LogTime()}, true
	}
	if advanced {
		o.rounds.Set(c, reader, readerRounds{Antennas: rounds})
	}
	return advanced
}

func (o *Bucket) scheduleSweep(c operators.Context, e *RoundsReported, advanced bool) {
	s, _ := o.sweep.Get(c, "")
	now := c.LogTime()
	if now-e.Sent > maxLag {
		s.Lagged = now
	} else if s.Scheduled != 0 && c.Level() >= feature.FewTagRows {
		return // the sweep will take all credit
	}
	if s.Credit += int64(len(e.Sightings)); advanced {
		s.Credit += readsPerRound
		if s.Scheduled == 0 && freeSweepTags+s.Credit/readsPerSweptTag >= o.countPresent(c) {
			s.Scheduled = now
			o.sweepSteps.Set(c, "", now+sweepDelay)
		}
	}
	o.sweep.Set(c, "", s)
}

// sweepTags removes the tags whose antenna has missed them for their whole window.
func (o *Bucket) sweepTags(c operators.Context, _ string) (operators.Progress, error) {
	s, _ := o.sweep.Get(c, "")
	if due := min(s.Lagged+maxLag, s.Scheduled+maxSweepWait); due > c.LogTime() && s.Lagged <= c.LogTime() {
		o.sweepSteps.Set(c, "", due)
		return operators.Done(), nil
	}
	t := o.beginTxn(c)
	overdue, next := t.findOverdue(s.Next)
	for _, epc := range overdue {
		before := t.loadTrack(epc)
		k := before
		t.removeTag(epc, &k)
		t.saveTrack(epc, &before, &k)
	}
	t.commitChanges()
	if s.Next = next; next == "" {
		s.Credit, s.Scheduled = 0, 0
	}
	o.sweep.Set(c, "", s)
	return operators.MoreIf(next != "", ""), nil
}

// findOverdue checks one step's tags, from a row on. next is the row after them, or "".
func (t *bucketTxn) findOverdue(from string) (overdue []string, next string) {
	rounds, tags := map[uint64]latestRound{}, 0
	limit := t.sweepSteps.Limit(t.c)
	t.present.ScanFrom(t.c, "", from, func(row string, p *page) bool {
		if tags >= sweepStep || len(overdue) >= limit {
			next = row
			return false
		}
		for at := 0; at < len(p.Packed); at = p.skipTrack(at) {
			tags++
			k := t.codec.unpackTrack(p.Packed[at:p.skipTrack(at)])
			round, known := rounds[k.Home]
			if !known {
				round = t.findCompleteRound(k.Home)
				rounds[k.Home] = round
			}
			// A tag that was placed, not read, has no window to expire.
			if k.Filter.LearnInterval(round.Interval); k.Filter.ExpirePresence(round.Round) {
				overdue = append(overdue, joinKey(row, p.Packed[at]))
			}
		}
		return true
	})
	return overdue, next
}

// findCompleteRound returns an antenna's latest round whose reads have had time to arrive.
func (t *bucketTxn) findCompleteRound(id uint64) latestRound {
	home := t.findHome(id)
	row, _ := t.rounds.Get(t.c, home.Reader)
	at := slices.IndexFunc(row.Antennas, func(r latestRound) bool { return r.ID == id })
	if at < 0 {
		return latestRound{Round: retiredRound}
	}
	latest := row.Antennas[at]
	switch age := t.c.LogTime() - latest.Begun; {
	case age < event.Epoch/2:
		latest.Round--
	case age > maxLag: // before that, its reference data may not have reached this group
		if a := t.Readers.Get(t.c, reference.ReaderRow(home.Reader, home.Antenna)); a == nil || antennaID(a) != id {
			latest.Round = retiredRound
		}
	}
	return latest
}
