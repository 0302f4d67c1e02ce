package resume_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/engine/node/internal/ingest/resume"
	"anabranch.dev/state"
)

const epoch = 1000 * state.Day

func newRecord(value string, millis int) connectors.RawRecord {
	return connectors.RawRecord{Value: []byte(value), Time: epoch + state.Time(millis)*state.Millisecond}
}

// applyRecords returns what a group knows after the records, which it has applied in ranges of one size.
func applyRecords(records []connectors.RawRecord, size int, readAt state.Time) *core.Resume {
	applied := &core.Resume{ReadAt: readAt}
	for part := range slices.Chunk(records, size) {
		var ofRange core.Bookmark
		for _, r := range part {
			ofRange.AddRecord(core.HashRecord(r.Key, r.Value, r.Time), r.Time)
		}
		applied.Bookmark.Append(&ofRange)
	}
	return applied
}

// searchMirror returns the index of the first record to read. The offsets have gaps, as transaction markers leave them.
func searchMirror(applied *core.Resume, mirror []connectors.RawRecord) (index int, method string, err error) {
	s, hasBegun := resume.NewSearch(applied), false
	for i, r := range mirror {
		r.Offset, hasBegun = 500+2*int64(i), hasBegun || r.Time >= s.From()
		if hasBegun && !s.AddRecord(&r) {
			break
		}
	}
	offset, method, err := s.Finish(500 + 2*int64(len(mirror)))
	return int(offset-499) / 2, method, err
}

// The records have two values and few timestamps, in any order, so that many are identical.
func TestResumesAfterTheAppliedRecordsOfAnyMirror(t *testing.T) {
	for seed := range uint64(20_000) {
		random := rand.New(rand.NewPCG(seed, 0))
		original := make([]connectors.RawRecord, 1+random.IntN(12))
		for i := range original {
			original[i] = newRecord("xy"[random.IntN(2):][:1], i/4+random.IntN(3))
		}
		applied, mirrored := 1+random.IntN(len(original)), random.IntN(len(original)+1)
		mirror := slices.Clone(original[:mirrored])
		for range random.IntN(3) { // producers have moved
			mirror = append(mirror, newRecord("x", 60_000))
		}
		got, method, err := searchMirror(applyRecords(original[:applied], 1+random.IntN(4), epoch+state.Second), mirror)
		if want := min(applied, mirrored); got != want || err != nil {
			t.Fatalf("seed %d: %d applied, %d mirrored: resumes at record %d (%s), %v; want %d", seed, applied, mirrored,
				got, method, err, want)
		}
		if mirrored >= applied && method != connectors.ResumeMatched {
			t.Fatalf("seed %d: method = %s; want a match", seed, method)
		}
	}
}

func TestMirrorsThatDifferFromTheOriginal(t *testing.T) {
	a, b, c, d := newRecord("a", 1), newRecord("b", 5), newRecord("c", 3), newRecord("d", 4)
	future, later := newRecord("f", 3_000_000), newRecord("n", 60_000)
	restamped := newRecord("a", 900)
	restamped.IsAppendTime = true
	type records = []connectors.RawRecord
	for name, test := range map[string]struct {
		applied, mirror records
		want            int
		fault           string
	}{
		"duplicates before the last record": {applied: records{a, b, c}, mirror: records{a, b, a, b, c, d}, want: 5},
		"duplicates after it are read":      {applied: records{a, b, c}, mirror: records{a, b, c, b, c, d}, want: 3},
		"compaction took the anchor":        {applied: records{a, b, c}, mirror: records{a, c, later}, want: 2},
		"the same, of a clock ahead":        {applied: records{future, c}, mirror: records{c, d}, want: 1},
		"compaction took the last record":   {applied: records{a, b}, mirror: records{a, later}, want: 1},
		"a clock that was ahead":            {applied: records{future, a}, mirror: records{future, a, later}, want: 2},
		"the same, and the mirror behind":   {applied: records{a, future, b, c}, mirror: records{a, future, b}, want: 3},
		"the same, and producers moved":     {applied: records{a, future, b}, mirror: records{a, later}, fault: "in the future"},
		"timestamps of the broker":          {applied: records{a}, mirror: records{restamped}, fault: "LogAppendTime"},
		"a fast clock before the bookmark":  {applied: records{a, c}, mirror: records{b, a, c, d}, fault: "either may"},
		"no bookmark":                       {mirror: records{a, b, later}, want: 2},
	} {
		got, _, err := searchMirror(applyRecords(test.applied, 2, epoch+state.Second), test.mirror)
		if test.fault != "" {
			if err == nil || !strings.Contains(err.Error(), test.fault) {
				t.Errorf("%s: error = %v; want one with %q", name, err, test.fault)
			}
		} else if got != test.want || err != nil {
			t.Errorf("%s: resumes at record %d, %v; want %d", name, got, err, test.want)
		}
	}
}
