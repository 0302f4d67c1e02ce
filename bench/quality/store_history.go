package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	storeName = "shop"
	eventPing = "beacon.ping"
)

// storeHistory is what a store sent, and what really happened in it. Times count from the start of the season.
type storeHistory struct {
	scenario
	messages []message // in the order of arrival

	journal  []happening  // in order of time
	book     []int        // by SKU: the error of the opening stock figure
	isRobbed []bool       // by SKU: it had a loss
	counts   []countTruth // by day
	stays    []*stay
}

// message is an input record. The product sees nothing else of a history.
type message struct {
	arrival time.Duration
	typ     string
	text    []byte
}

// Kinds of happenings. Those up to strayRead describe a tag at the door, and so explain an alert.
const (
	stolen           = "stolen"
	leftPaid         = "paid"
	leftLingering    = "paid, and lingered"
	leftDuringOutage = "paid while the tills were offline"
	broughtBack      = "brought back"
	carriedPast      = "carried past the door"
	strayRead        = "on display"

	tillRecord    = "at the till"
	putOnDisplay  = "put on display"
	delivered     = "delivered"
	lostUnseen    = "lost"
	missedByCount = "missed by the count"
	readFaintly   = "counted only through a wall"
)

var doorKinds = []string{stolen, leftPaid, leftLingering, leftDuringOutage, broughtBack, carriedPast, strayRead}

// happening is a true fact about a tag.
type happening struct {
	at     time.Duration
	kind   string
	tag    *garment
	reads  []sighting // by the door; none if it missed the tag
	detail string
}

// sighting is one report of a tag.
type sighting struct{ rssi, count int }

func (s sighting) String() string { return fmt.Sprintf("%d dBm x%d", s.rssi, s.count) }

func (h happening) String() string {
	text := fmt.Sprintf("%s  %s: %s", formatMoment(h.at), h.tag, h.kind)
	if h.detail != "" {
		text += ", " + h.detail
	}
	if len(h.reads) > 0 {
		text += fmt.Sprint(", read ", h.reads)
	}
	return text
}

func formatMoment(t time.Duration) string {
	return fmt.Sprintf("day %2d %s", t/day, seasonStart.Add(t).Format(time.TimeOnly))
}

// sortByMoment sorts lines that begin with the result of formatMoment.
func sortByMoment(lines []string) {
	n := len(formatMoment(0))
	slices.SortStableFunc(lines, func(a, b string) int { return strings.Compare(a[:n], b[:n]) })
}

// garment is a tagged unit.
type garment struct {
	sku, serial int
	epc         string
	isHard      bool // for a handheld to read
}

func (g *garment) String() string { return fmt.Sprintf("%s #%d", skuName(g.sku), g.serial) }

func skuName(n int) string { return fmt.Sprint("item-", n) }

func zoneOf(sku int) int { return sku % len(storeZones) }

func gtinOf(sku int) string {
	body := fmt.Sprintf("09521234%05d", sku)
	sum := 0
	for i, digit := range body {
		sum += int(digit-'0') * (3 - 2*(i%2))
	}
	return fmt.Sprint(body, (10-sum%10)%10)
}

// countTruth describes a day's count.
type countTruth struct {
	units     []int    // by SKU, in the store
	isSkipped []bool   // by SKU: the walk did not reach it, or its upload was lost
	read      fraction // of the tags that were not skipped
}

// addMessage adds an event with the time that its sender gives it.
func (h *storeHistory) addMessage(arrival, stamped time.Duration, typ string, fields object) {
	body := newEnvelope(fmt.Sprint("e", len(h.messages)), typ, stamped)
	maps.Copy(body, fields)
	text, err := json.Marshal(body)
	if err != nil {
		panic(err) // the generators use only strings, numbers and times
	}
	h.messages = append(h.messages, message{arrival, typ, text})
}

func (h *storeHistory) addPromptMessage(at time.Duration, typ string, fields object) {
	h.addMessage(at, at, typ, fields)
}

func (h *storeHistory) noteFact(at time.Duration, kind string, tag *garment, detail string) {
	h.journal = append(h.journal, happening{at: at, kind: kind, tag: tag, detail: detail})
}
