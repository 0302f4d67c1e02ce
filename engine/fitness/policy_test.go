package fitness

import (
	"slices"
	"testing"

	"anabranch.dev/state"
)

const second = state.Second

// outage is a period in which a node gets no response from a peer or broker.
type outage struct {
	node, to    string
	from, until state.Time
}

const forever = state.Day

func cut(a, b string, from state.Time) []outage {
	return []outage{{a, b, from, forever}, {b, a, from, forever}}
}

// reportAt returns the report of a node that has probed nodes a, b, c and brokers k1, k2 since time 0.
func reportAt(node string, now state.Time, outages []outage) Report {
	t := NewTracker(node, 0)
	for at := state.Time(0); at <= now; at += ProbeEvery {
		for _, to := range []string{"a", "b", "c", "k1", "k2"} {
			isDown := func(o outage) bool { return o.node == node && o.to == to && o.from <= at && at < o.until }
			switch {
			case to == node || slices.ContainsFunc(outages, isDown):
			case to[0] == 'k':
				t.RecordBroker(to, at)
			default:
				t.RecordPeer(to, at)
			}
		}
	}
	return t.BuildReport(now)
}

// findFirstHandover returns when node a first hands over, and to which node. The reports of b and c have an age.
func findFirstHandover(outages []outage, age state.Time) (state.Time, string) {
	for now := age; now < 100*second; now += ProbeEvery {
		candidates := []Candidate{{reportAt("b", now-age, outages), age}, {reportAt("c", now-age, outages), age}}
		if node, _ := ChooseSuccessor(new(reportAt("a", now, outages)), candidates); node != "" {
			return now, node
		}
	}
	return 0, ""
}

func TestChooseSuccessor(t *testing.T) {
	const at = 10 * second
	tests := []struct {
		name    string
		outages []outage
		want    string
		by      state.Time
	}{
		{"no fault", nil, "", 0},
		{"leader cut from Kafka", slices.Concat(cut("a", "k1", at), cut("a", "k2", at)), "b", at + 2*second},
		{"leader cut from one broker", cut("a", "k2", at), "b", at + 2*second},
		{"leader never reached Kafka", slices.Concat(cut("a", "k1", 0), cut("a", "k2", 0)), "b", 3 * second},
		{"leader and b cut from a broker", slices.Concat(cut("a", "k1", at), cut("b", "k1", at)), "c", at + 2*second},
		{"follower cut from Kafka", cut("b", "k1", at), "", 0},
		{"leader cut from b", cut("a", "b", at), "c", at + 2*second},
		{"followers cut apart", cut("b", "c", at), "", 0},
		{"b is dead", slices.Concat(cut("a", "b", at), cut("c", "b", at+second/2)), "", 0},
		{"one probe times out", []outage{{"a", "k1", at, at + 3*second/2}}, "", 0},
		{"each node lacks a broker", slices.Concat(cut("a", "k1", at), cut("b", "k2", 0), cut("c", "k2", 0)), "", 0},
		{"Kafka counts for more than a peer", slices.Concat(cut("a", "k1", at), cut("b", "c", 0)), "b", at + 2*second},
		{"a peer counts for less than Kafka", slices.Concat(cut("a", "b", at), cut("c", "k1", 0)), "", 0},
		{"Kafka is down for all, and the leader notices first and recovers last", []outage{
			{"a", "k1", at, 32 * second}, {"b", "k1", at + second, 30 * second}, {"c", "k1", at + second/2, 31 * second},
		}, "", 0},
		{"Kafka is down for all for longer than a link is remembered", []outage{
			{"a", "k1", at, 92 * second}, {"b", "k1", at, 90 * second}, {"c", "k1", at, 90 * second},
		}, "", 0},
		{"Kafka returns only for c", []outage{
			{"a", "k1", at, forever}, {"b", "k1", at, forever}, {"c", "k1", at, 30 * second},
		}, "c", 34 * second},
	}
	for _, tt := range tests {
		for _, age := range []state.Time{0, ProbeEvery} {
			if when, got := findFirstHandover(tt.outages, age); got != tt.want || when > tt.by {
				t.Errorf("%s, reports %d µs old: successor %q at %d µs; want %q by %d µs",
					tt.name, age, got, when, tt.want, tt.by)
			}
		}
	}
}

func TestOldReportIsNoEvidence(t *testing.T) {
	if _, got := findFirstHandover(cut("a", "k1", 0), maxReportAge); got != "" {
		t.Errorf("successor = %q; want none", got)
	}
}

func TestListMissedBrokers(t *testing.T) {
	const now = 20 * second
	down := []outage{{"a", "k1", 0, forever}, {"b", "k1", 0, forever}, {"c", "k1", 0, forever}}
	for name, c := range map[string]struct {
		outages []outage
		want    []string
	}{
		"own link":            {cut("a", "k1", 10*second), []string{"k1"}},
		"own link, just now":  {cut("a", "k1", now-3*second), nil},
		"another node's link": {cut("b", "k1", 10*second), nil},
		"the broker is down":  {down, nil},
	} {
		others := []Candidate{{Report: reportAt("b", now, c.outages)}, {Report: reportAt("c", now, c.outages)}}
		if got := ListMissedBrokers(new(reportAt("a", now, c.outages)), others); !slices.Equal(got, c.want) {
			t.Errorf("%s: missed brokers = %v; want %v", name, got, c.want)
		}
	}
}

func TestIsAsFit(t *testing.T) {
	mended := []outage{{"b", "k1", 10 * second, 20 * second}}
	shared := append([]outage{{"a", "k1", 10 * second, 19 * second}}, mended...)
	tests := []struct {
		name    string
		outages []outage
		now     state.Time
		want    bool
	}{
		{"just started", nil, 0, true},
		{"never reached a broker", cut("b", "k1", 0), second, false},
		{"cut from a broker", mended, 19 * second, false},
		{"just mended", mended, 29 * second, false},
		{"mended for a while", mended, 30 * second, true},
		{"cut from a peer", cut("b", "c", 10*second), 15 * second, false},
		{"during a shared outage", shared, 15 * second, true},
		{"just after a shared outage", shared, 21 * second, true},
	}
	for _, tt := range tests {
		own, candidate := reportAt("a", tt.now, tt.outages), Candidate{Report: reportAt("b", tt.now, tt.outages)}
		if got := IsAsFit(&own, &candidate); got != tt.want {
			t.Errorf("%s: IsAsFit = %v; want %v", tt.name, got, tt.want)
		}
	}
}
