package retailcmd

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/jedib0t/go-pretty/v6/text"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/order/orderrow"
)

// screen prints one line for each output record of dev. It is used by one goroutine.
type screen struct {
	out   io.Writer
	quiet bool
	first bool
	// followed are the customers merged last. Only their values are printed; all would be too many.
	followed []string

	deadLetters int // seen since windowStart
	windowStart time.Time
}

const maxFollowed = 16

// Dead letters are rate-limited, because a faulty producer may send nothing else.
const (
	deadLettersPerWindow = 5
	deadLetterWindow     = time.Minute
)

// processStart approximates when this process started.
var processStart = time.Now()

func newScreen(out io.Writer, quiet bool) *screen {
	return &screen{out: out, quiet: quiet, first: true}
}

func (s *screen) printRecord(d *outputRecord) {
	switch d.Type {
	case typeDecided, typeFailed:
		if s.first {
			ui.Printf(s.out, "first decision read back from the topic %.1f s after the start of this process\n", time.Since(processStart).Seconds())
		}
		if s.first || !s.quiet {
			outcome, colour := classifyOutcome(d)
			s.printLine(d, d.Order, outcome, describeDecision(d), colour)
		}
		s.first = false
	case typeReleased:
		s.printUnlessQuiet(d, d.Order, "released", d.Reason)
	case typeChanged:
		s.printUnlessQuiet(d, d.Order, strings.TrimPrefix(strings.ReplaceAll(d.Change, "_", " "), "pickup "),
			joinNonEmpty(joinNonEmpty(prefixText("at ", d.Location), ", ", d.Document), ": ", d.Because))
	case typeReserved:
		s.printUnlessQuiet(d, d.Reservation, "reservation", describeDecision(d))
	case typeUnreserved:
		s.printUnlessQuiet(d, d.Reservation, "released", joinNonEmpty(strings.ReplaceAll(d.Reason, "_", " "), " by ", d.Order))
	case typeMerged:
		s.followed = append(s.followed[max(0, len(s.followed)-maxFollowed+1):], d.Customer)
		s.printUnlessQuiet(d, d.Customer, "merged", joinNonEmpty("is also "+shortenID(d.Loser), ", by ", d.Link.Rule))
	case typeValue:
		if slices.Contains(s.followed, d.Customer) {
			s.printUnlessQuiet(d, d.Customer, "value", joinNonEmpty(joinNonEmpty(joinNonEmpty(roundDecimal(d.Index.value), ", ", d.Tier), ", ", d.Stage), ": ", d.Strategy))
		}
	case typeOffered:
		s.printUnlessQuiet(d, d.Customer, "offered", joinNonEmpty(d.Action+" "+formatRecipient(d.To), ": ", d.Message))
	case typeDeadLetter:
		s.printDeadLetter(d)
	}
}

func (s *screen) printDeadLetter(d *outputRecord) {
	if time.Since(s.windowStart) > deadLetterWindow {
		s.deadLetters, s.windowStart = 0, time.Now()
	}
	s.deadLetters++
	switch {
	case s.deadLetters <= deadLettersPerWindow:
		at := "the API"
		if d.Origin.Topic != "" {
			at = fmt.Sprintf("%s/%d@%d", d.Origin.Topic, d.Origin.Partition, d.Origin.Offset)
		}
		s.printUnlessQuiet(d, d.Origin.ID, "dead letter", joinNonEmpty(joinNonEmpty(d.Failed, " ", "from "+at+": "+d.Reason), ", field ", d.Fields.Field))
	case s.deadLetters == deadLettersPerWindow+1:
		s.printUnlessQuiet(d, "", "dead letter", "and more: 'anabranch dead-letters list' has all")
	}
}

func formatRecipient(to event.Addressee) string {
	if to.Medium != "" {
		return "by " + to.Medium
	}
	return "to " + formatAddressee(to)
}

func (s *screen) printUnlessQuiet(d *outputRecord, who, what, text string) {
	if !s.quiet {
		s.printLine(d, who, what, text)
	}
}

func (s *screen) printLine(d *outputRecord, who, what, details string, colour ...text.Color) {
	head := fmt.Sprintf("%s  %-10s ", d.Time.Local().Format("15:04:05.000"), shortenID(who))
	ui.PrintHighlighted(s.out, colour, head, fmt.Sprintf("%-11s", what), "  "+details)
}

// shortenID abbreviates a customer id and leaves other ids unchanged.
func shortenID(id string) string {
	if strings.HasPrefix(id, "c-") {
		return id[:min(len(id), 9)]
	}
	return id
}

// classifyOutcome says whether an order got all, some or none of its units.
func classifyOutcome(d *outputRecord) (string, text.Color) {
	lines := d.listLines()
	short := slices.ContainsFunc(lines, func(l event.DecidedLine) bool { return l.Outcome != event.Allocated || l.Reason != "" })
	outcome, colour := event.Allocated, text.FgGreen
	switch {
	case !short:
	case slices.ContainsFunc(lines, func(l event.DecidedLine) bool { return l.Outcome == event.Allocated || len(l.Parts) > 0 }):
		outcome, colour = "partial", text.FgYellow
	case slices.ContainsFunc(lines, func(l event.DecidedLine) bool { return l.Outcome == event.Backordered }):
		outcome, colour = event.Backordered, text.FgYellow
	default:
		outcome, colour = event.Failed, text.FgRed
	}
	return outcome, colour
}

// describeDecision lists what is served from where, and how it reaches the customer.
func describeDecision(d *outputRecord) string {
	texts := formatLines(d.listLines())
	for _, delivery := range d.Deliveries {
		text := "to be collected"
		if v := delivery.value; v.Service != "" {
			text = v.Service + " arrives by " + formatLocalTime(v.ArrivesBy)
		}
		if !slices.Contains(texts, text) {
			texts = append(texts, text)
		}
	}
	return strings.Join(texts, "; ")
}

func formatLines(lines []event.DecidedLine) []string {
	var texts []string
	for i, l := range lines {
		if i == 3 {
			return append(texts, fmt.Sprintf("and %d more lines", len(lines)-i))
		}
		t, got := fmt.Sprintf("%d × %s", l.Quantity, l.SKU), orderrow.SumParts(l.Parts)
		if l.Bundle != nil {
			t += " of " + l.Bundle.SKU
		}
		if l.WithoutStock && l.Outcome == event.Allocated {
			got = l.Quantity
		}
		if got < l.Quantity && (got > 0 || l.Outcome != event.Backordered) {
			t = fmt.Sprintf("%d of %s", got, t)
		}
		for j, p := range l.Parts {
			word := " from "
			if j > 0 {
				word = " + "
			}
			t += word + p.Location
			if len(l.Parts) > 1 {
				t += " (" + strconv.FormatInt(p.Quantity, 10) + ")"
			}
		}
		if l.Outcome == event.Backordered && got > 0 {
			t += ", the rest backordered"
		}
		if l.Reason != "" {
			t += " – " + l.Reason
		}
		texts = append(texts, t)
	}
	return texts
}
