package retailcmd

import (
	"crypto/rand"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/event"
)

// intervention is the body of POST /v1/orders/{order}/interventions.
type intervention struct {
	ID     string      `json:"id"` // so that a request which is sent again applies once
	Action string      `json:"action"`
	Author string      `json:"author"`
	Reason string      `json:"reason"`
	To     string      `json:"to,omitempty"`
	From   string      `json:"from,omitempty"`
	Lines  []movedLine `json:"lines,omitempty"`
}

type movedLine struct {
	Line     int64 `json:"line"`
	Quantity int64 `json:"quantity"`
}

func newOrderMove() *cobra.Command {
	return newIntervention(event.InterventionMove, "Move an order's units to a specific location",
		`The location must be able to promise all the units. Otherwise the order is unchanged,
and the command reports the shortage.`,
		`--to north-dc --line 1 --author s-204 --reason flooded`)
}

func newOrderSource() *cobra.Command {
	return newIntervention(event.InterventionSource, "Source an order's units again",
		`Finds a location for the order's unallocated units. If all units are allocated, or with
--from, finds a different location for the reserved units. Units for which no location
is found are unchanged.`,
		`--from riverside --author s-204 --reason unreachable`)
}

func newOrderHold() *cobra.Command {
	return newIntervention(event.InterventionHold, "Put an order on hold",
		"The fulfilling locations are notified to stop work. The order keeps its reservations,\n"+
			"and has no deadlines until it is released.",
		`--author s-204 --reason unpaid`)
}

func newOrderRelease() *cobra.Command {
	return newIntervention(event.InterventionRelease, "Resume an order that is on hold",
		"The fulfilling locations are notified to resume, and the order's deadlines restart.",
		`--author s-204 --reason paid`)
}

func newIntervention(action, short, long, exampleFlags string) *cobra.Command {
	cmd := &cobra.Command{Use: action + " ORDER", Short: short, Long: long, Args: cobra.ExactArgs(1),
		Example: "  anabranch order " + action + " W-1 " + exampleFlags}
	body, flags := intervention{Action: action}, cmd.Flags()
	var lines []string
	flags.StringVar(&body.Author, "author", "", "person making the change (required)")
	flags.StringVar(&body.Reason, "reason", "", "reason for the change, without customer PII (required)")
	if action == event.InterventionMove {
		flags.StringVar(&body.To, "to", "", "location to fulfil the units (required)")
	}
	if action == event.InterventionMove || action == event.InterventionSource {
		flags.StringVar(&body.From, "from", "", "only the units that are reserved at this location")
		flags.StringSliceVar(&lines, "line", nil, "only this order line, or LINE:QUANTITY for part of it; may be repeated")
	}
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, args []string) error {
		for _, name := range []string{"to", "author", "reason"} {
			if f := flags.Lookup(name); f != nil && f.Value.String() == "" {
				return ui.Usagef("--%s is required", name)
			}
		}
		for _, text := range lines {
			line, isValid := parseMovedLine(text)
			if !isValid {
				return ui.Usagef("--line is %q; want a line number, or LINE:QUANTITY such as 2:1", text)
			}
			body.Lines = append(body.Lines, line)
		}
		body.ID = rand.Text()
		return printAnswer(cmd.Context(), c, out, api.Post(body, "orders", args[0], "interventions"), renderOrder)
	})
}

func parseMovedLine(text string) (l movedLine, isValid bool) {
	number, quantity, hasQuantity := strings.Cut(text, ":")
	var err error
	l.Line, err = strconv.ParseInt(number, 10, 64)
	if err == nil && hasQuantity {
		l.Quantity, err = strconv.ParseInt(quantity, 10, 64)
	}
	return l, err == nil && l.Line > 0 && (l.Quantity > 0 || !hasQuantity)
}
