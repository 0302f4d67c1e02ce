package retailcmd

import (
	"cmp"
	"fmt"
	"time"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/operators/gate"
	"anabranch.dev/state"
)

func renderSensors(s *gate.Sensors, w *ui.Page) {
	w.Printf("sensors %s\n", s.Location)
	if s.OfflineSince != 0 {
		w.Printf("the POS appears to be offline since %s; theft alerts are on hold\n", formatLocalTime(s.OfflineSince))
	}
	exits := ui.NewTable("EXIT", ">PAID PASSAGES", "USUAL SIGNAL", "IGNORED BELOW")
	for _, e := range s.Exits {
		exits.AddRow(cmp.Or(e.Zone, "-"), e.Paid, formatSignal(e.UsualSignal), formatSignal(e.IgnoreBelow))
	}
	near := ui.NewTable("NEAR EXIT", "TAG", "SKU", ">SIGHTINGS", "SINCE", "LAST REPORTED")
	for _, n := range s.NearExit {
		near.AddRow(cmp.Or(n.Zone, "-"), n.Tag.EPC, nameItem(n.Tag.SKU, n.Tag.GTIN), n.Sightings,
			formatLocalTime(n.Since), formatLocalTime(n.Last))
	}
	w.PrintFilledTables(tabulateLearned(s), exits)
	if len(s.Exits) > 0 {
		w.Println("a signal is the peak RSSI (-60 dBm if the reader reports none), plus 3 dB for each doubling of the reads")
	}
	w.PrintFilledTables(near)
}

// tabulateLearned shows no value for a figure without data, because a 0 would look like a measurement.
func tabulateLearned(s *gate.Sensors) *ui.Table {
	t := ui.NewTable("FIGURE", "VALUE", "BASIS")
	addRow := func(figure, value string, samples int64, noun string) {
		if samples == 0 {
			value = "-"
		}
		t.AddRow(figure, value, ui.Plural(samples, noun))
	}
	addRow("read rate", formatShare(s.ReadRate), s.Counts, "count")
	addRow("POS delay", formatSeconds(s.TillDelay), s.MatchedSales, "matched sale")
	addRow("POS clock", describeClock(s.ClockOffset), s.MatchedSales, "matched sale")
	wait := formatSeconds(s.AlertWait)
	if s.OfflineSince != 0 {
		wait = "on hold"
	}
	t.AddRow("theft alerts wait", wait, ui.Plural(s.MatchedSales, "matched sale"))
	addRow("theft alerts withdrawn", formatShare(s.WithdrawnShare), s.AlertedTags, "alerted tag")
	listed := ""
	if int64(len(s.NearExit)) < s.NearExitTotal {
		listed = fmt.Sprintf("%d listed below", len(s.NearExit))
	}
	t.AddRow("tags near an exit", fmt.Sprint(s.NearExitTotal), listed)
	return t
}

func describeClock(offset state.Time) string {
	switch {
	case offset > 0:
		return formatSeconds(offset) + " fast"
	case offset < 0:
		return formatSeconds(-offset) + " slow"
	}
	return "on time"
}

func formatSignal(dBm int64) string {
	if dBm == 0 {
		return "-"
	}
	return fmt.Sprintf("%d dBm", dBm)
}

func formatShare(share state.Decimal) string {
	return fmt.Sprintf("%.1f %%", 100*float64(share)/float64(state.One))
}

func formatSeconds(t state.Time) string {
	return (time.Duration(t) * time.Microsecond).Round(time.Second).String()
}
