package main

import (
	"fmt"
	"slices"
	"time"
)

const alertDeadline = 30 * time.Minute

// exitScore rates the theft alerts after the days of learning. It counts tags.
type exitScore struct {
	precision   fraction  // true alerts of all that were raised
	recall      fraction  // thefts alerted in time, of those that the door read
	latency     latencies // of true alerts, unless the tills were offline
	withdrawn   int
	falseAlerts map[string]int // by what the tag last did at the door
	mistakes    []storeMistake
}

// exitScorer indexes the truth and the alerts.
type exitScorer struct {
	history *storeHistory
	seen    *observations
	atDoor  map[string][]happening // by EPC, in order of time
	tags    map[string]*garment
}

func scoreExits(h *storeHistory, o *observations) *exitScore {
	s := &exitScorer{history: h, seen: o, atDoor: map[string][]happening{}, tags: map[string]*garment{}}
	for _, fact := range h.journal {
		if slices.Contains(doorKinds, fact.kind) {
			s.atDoor[fact.tag.epc] = append(s.atDoor[fact.tag.epc], fact)
			s.tags[fact.tag.epc] = fact.tag
		}
	}
	score := &exitScore{falseAlerts: map[string]int{}}
	s.scoreThefts(score, s.scoreAlerts(score))
	return score
}

// findCause returns what a tag had last done at the door. The kind is empty if it never was there.
func (s *exitScorer) findCause(a tagAlert) (cause happening) {
	for _, fact := range s.atDoor[a.epc] {
		if fact.at <= a.at {
			cause = fact
		}
	}
	return cause
}

// scoreAlerts returns the time of each stolen tag's true alert: the first after the theft that is never withdrawn.
func (s *exitScorer) scoreAlerts(score *exitScore) map[string]time.Duration {
	caught := map[string]time.Duration{}
	for _, a := range s.seen.tagAlerts {
		cause := s.findCause(a)
		_, isRepeated := caught[a.epc]
		isTrue := cause.kind == stolen && a.withdrawn == 0 && !isRepeated
		if isTrue {
			caught[a.epc] = a.at
		}
		if a.at < dayStart(learningDays) {
			continue
		}
		score.precision.addCase(isTrue)
		if a.withdrawn != 0 {
			score.withdrawn++
		}
		if !isTrue {
			score.falseAlerts[cause.kind]++
			score.mistakes = append(score.mistakes, s.newMistake("False alert: "+cause.kind, a.epc, a.at))
		}
	}
	return caught
}

func (s *exitScorer) scoreThefts(score *exitScore, caught map[string]time.Duration) {
	for _, theft := range s.history.journal {
		if theft.kind != stolen || len(theft.reads) == 0 || theft.at < dayStart(learningDays) {
			continue
		}
		// The outage also holds back the sales of the minutes before it.
		inCycle := theft.at % outageCycle
		isOffline := s.history.isNoisy && inCycle >= outageStart-maxTillDelay && inCycle < outageEnd
		alerted, isCaught := caught[theft.tag.epc]
		isInTime := isCaught && (isOffline || alerted-theft.at <= alertDeadline)
		score.recall.addCase(isInTime)
		if isCaught && !isOffline {
			score.latency = append(score.latency, alerted-theft.at)
		}
		if !isCaught {
			score.mistakes = append(score.mistakes, s.newMistake("Missed theft", theft.tag.epc, theft.at))
		} else if !isInTime {
			score.mistakes = append(score.mistakes, s.newMistake("Late alert", theft.tag.epc, theft.at))
		}
	}
}

func (s *exitScorer) newMistake(kind, epc string, at time.Duration) storeMistake {
	return storeMistake{kind, func() []string {
		tag := s.tags[epc]
		if tag == nil {
			return []string{formatMoment(at) + "  " + epc + " was never at the door"}
		}
		return append([]string{fmt.Sprint(formatMoment(at), "  ", tag)}, s.listCircumstances(tag, at)...)
	}}
}

// listCircumstances lists the tag's history, and what its SKU did within three hours. It omits most stray reads.
func (s *exitScorer) listCircumstances(tag *garment, at time.Duration) (lines []string) {
	isNear := func(t, within time.Duration) bool { return (t - at).Abs() <= within }
	earlierStrays := 0
	for _, fact := range s.history.journal {
		switch {
		case fact.tag.sku != tag.sku:
		case fact.kind == strayRead && !isNear(fact.at, time.Hour):
			if fact.tag == tag && fact.at < at {
				earlierStrays++
			}
		case fact.tag == tag && fact.at < at || isNear(fact.at, 3*time.Hour):
			lines = append(lines, fact.String())
		}
	}
	for _, a := range s.seen.tagAlerts {
		if other := s.tags[a.epc]; other != nil && other.sku == tag.sku && isNear(a.at, 3*time.Hour) {
			line := fmt.Sprintf("%s  %s: ALERT", formatMoment(a.at), other)
			if a.withdrawn != 0 {
				line += ", withdrawn " + formatMoment(a.withdrawn)
			}
			lines = append(lines, line)
		}
	}
	sortByMoment(lines)
	if earlierStrays > 0 {
		lines = append(lines, fmt.Sprintf("and %d earlier stray reads of the tag", earlierStrays))
	}
	return lines
}
