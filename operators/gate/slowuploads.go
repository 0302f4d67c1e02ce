package gate

import "anabranch.dev/state"

// SlowUploads notices tills whose sales regularly come later than maxWait, as with hourly uploads. An alert after maxWait
// would be false for most of their buyers. One outage is no such habit.
type SlowUploads struct {
	Uploads int64      `v:"uploads"` // that were at least maxWait apart
	Last    state.Time `v:"last"`    // the arrival of the last of them
	Longest state.Time `v:"longest"` // the greatest recent lateness
	Faster  int64      `v:"faster"`  // sales since the last slow one
}

const (
	// habitUploads make slow uploads a habit. It ends after habitSales faster sales, and not before habitPause.
	habitUploads, habitSales, habitPause = 4, 64, 3 * state.Hour
	// slowestUpload separates a slow upload from an outage.
	slowestUpload = 4 * state.Hour
	slowMargin    = 2 * state.Minute
)

func (s *SlowUploads) addSlowSale(lateness, arrived state.Time) {
	if lateness > slowestUpload {
		return
	}
	if arrived-s.Last >= maxWait {
		s.Uploads, s.Last = min(s.Uploads+1, habitUploads), arrived
		s.Longest -= s.Longest / longestDecay
	}
	s.Longest, s.Faster = max(s.Longest, lateness), 0
}

func (s *SlowUploads) addFasterSale(arrived state.Time) {
	if s.Uploads == 0 {
		return
	}
	if s.Faster++; s.Faster >= habitSales && arrived-s.Last > habitPause {
		*s = SlowUploads{}
	}
}

// findWait returns how long an alert waits for the next slow upload, or 0.
func (s *SlowUploads) findWait() state.Time {
	if s.Uploads < habitUploads {
		return 0
	}
	return s.Longest + slowMargin
}
