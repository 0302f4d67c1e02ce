package main

import (
	"fmt"
	"slices"
	"strings"
	"time"
)

const endDeadline = 5 * time.Minute

// visitScore rates the visits after the days of learning.
type visitScore struct {
	all      visitFigures
	byKind   map[string]*visitFigures
	mistakes []storeMistake
}

type visitFigures struct {
	once    fraction  // visits that were counted exactly once
	right   fraction  // and that ended within the deadline after the visitor left
	arrival latencies // of the visits that were noticed
	end     latencies // of the visits that were counted once

	passersCounted, passersAnnounced fraction
}

func scoreVisits(h *storeHistory, o *observations) *visitScore {
	score := &visitScore{byKind: map[string]*visitFigures{}}
	for _, kind := range phoneKinds {
		score.byKind[kind] = &visitFigures{}
	}
	for _, s := range h.stays {
		if s.from < dayStart(learningDays) {
			continue
		}
		arrivals, ends := o.arrivals[s.device], o.ends[s.device]
		fault := judgeStay(s, ends)
		score.all.addStay(s, arrivals, ends, fault == "")
		score.byKind[s.kind].addStay(s, arrivals, ends, fault == "")
		if fault != "" {
			explain := func() []string { return explainStay(s, arrivals, ends) }
			score.mistakes = append(score.mistakes, storeMistake{fault + ": " + s.kind, explain})
		}
	}
	return score
}

// judgeStay returns the kind of mistake, if any. Each end counts one visit.
func judgeStay(s *stay, ends []time.Duration) string {
	switch {
	case s.lingers && len(ends) > 0:
		return "Lingering passer-by counted"
	case s.isPasserBy && len(ends) > 0:
		return "Passer-by counted"
	case s.isPasserBy:
		return ""
	case len(ends) == 0:
		return "Visit not counted"
	case len(ends) > 1:
		return "Visit split"
	case ends[0] < s.until:
		return "Visit ended with the visitor inside"
	case ends[0] > s.until+endDeadline:
		return "Visit ended late"
	}
	return ""
}

func (f *visitFigures) addStay(s *stay, arrivals, ends []time.Duration, isRight bool) {
	if s.isPasserBy {
		f.passersCounted.addCase(len(ends) > 0)
		f.passersAnnounced.addCase(len(arrivals) > 0)
		return
	}
	f.once.addCase(len(ends) == 1)
	f.right.addCase(isRight)
	if len(arrivals) > 0 {
		f.arrival = append(f.arrival, arrivals[0]-s.from)
	}
	if len(ends) == 1 {
		f.end = append(f.end, ends[0]-s.until)
	}
}

// explainStay gives times in seconds from the start of the stay.
func explainStay(s *stay, arrivals, ends []time.Duration) []string {
	const maxLines = 12
	listSeconds := func(times []time.Duration) (seconds []int) {
		for _, t := range times {
			seconds = append(seconds, int((t - s.from).Seconds()))
		}
		return seconds
	}
	lines := []string{
		s.String(),
		fmt.Sprint("arrivals at ", listSeconds(arrivals), ", ends at ", listSeconds(ends), "; pings as second:dBm"),
	}
	for row := range slices.Chunk(s.pings, 14) {
		if len(lines) == maxLines {
			return append(lines, fmt.Sprint("and so on; the last ping is at ", s.pings[len(s.pings)-1].at-s.from))
		}
		var words []string
		for _, p := range row {
			words = append(words, fmt.Sprintf("%.0f:%d", (p.at-s.from).Seconds(), p.rssi))
		}
		lines = append(lines, strings.Join(words, " "))
	}
	return lines
}
