package retailcmd

import (
	"net/http"
	"testing"
	"time"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/operators/action"
	"anabranch.dev/operators/event"
	"anabranch.dev/operators/gate"
	"anabranch.dev/state"
)

func TestGetSensors(t *testing.T) {
	noon := state.TimeOf(time.Date(2026, 6, 1, 12, 0, 0, 0, time.Local))
	for want, sensors := range map[string]*gate.Sensors{
		`sensors S1
		the POS appears to be offline since 2026-06-01 12:00:00; theft alerts are on hold
		FIGURE                  VALUE     BASIS
		read rate               95.2 %    5 counts
		POS delay               4m10s     80 matched sales
		POS clock               45s slow  80 matched sales
		theft alerts wait       on hold   80 matched sales
		theft alerts withdrawn  12.5 %    16 alerted tags
		tags near an exit       3         1 listed below
		EXIT  PAID PASSAGES  USUAL SIGNAL  IGNORED BELOW
		door             80  -45 dBm       -62 dBm
		a signal is the peak RSSI (-60 dBm if the reader reports none), plus 3 dB for each doubling of the reads
		NEAR EXIT  TAG  SKU  SIGHTINGS  SINCE                LAST REPORTED
		door       E2   mug         14  2026-06-01 11:00:00  2026-06-01 12:00:00`: {
			Location: "S1", ReadRate: 952 * state.One / 1000, Counts: 5, MatchedSales: 80, TillDelay: 250 * state.Second,
			ClockOffset: -45 * state.Second, AlertWait: 6 * state.Minute, OfflineSince: noon,
			AlertedTags: 16, WithdrawnShare: state.One / 8, NearExitTotal: 3,
			Exits: []gate.ExitSignals{{Zone: "door", Paid: 80, UsualSignal: -45, IgnoreBelow: -62}},
			NearExit: []gate.NearbyTag{
				{Tag: event.Tag{EPC: "E2", SKU: "mug"}, Zone: "door", Since: noon - state.Hour, Last: noon, Sightings: 14}}},
		`sensors S1
		FIGURE                  VALUE  BASIS
		read rate               -      0 counts
		POS delay               -      0 matched sales
		POS clock               -      0 matched sales
		theft alerts wait       6m0s   0 matched sales
		theft alerts withdrawn  -      0 alerted tags
		tags near an exit       0
		EXIT  PAID PASSAGES  USUAL SIGNAL  IGNORED BELOW
		door              0  -             -
		a signal is the peak RSSI (-60 dBm if the reader reports none), plus 3 dB for each doubling of the reads`: {
			Location: "S1", AlertWait: 6 * state.Minute, Exits: []gate.ExitSignals{{Zone: "door"}}},
	} {
		server := clitest.ServeAnswer(t, http.StatusOK, marshalAnswer(t, sensors), nil)
		checkOutput(t, want, "get", "sensors", "S1", "--addr", server)
	}
}

func TestGetAlertShowsExitEvidence(t *testing.T) {
	noon := state.TimeOf(time.Date(2026, 6, 1, 12, 0, 0, 0, time.Local))
	report := &event.GateReport{Tags: []event.Tag{{EPC: "E2", SKU: "mug"}},
		Evidence: &event.ExitEvidence{Because: "The exit read the tag once.", Time: noon - state.Minute, Reads: 1}}
	doc := marshalAnswer(t, &action.Alert{ID: "d-1", State: action.StateOpen, Time: noon,
		Stock: &event.StockAlert{Kind: event.AlertUnsoldExit, Location: "S1", Zone: "door", Gate: report}})
	checkOutput(t, `alert d-1 open
		unsold_exit at S1, sent 2026-06-01 12:00:00
		1 × mug left by door at 2026-06-01 11:59:00
		evidence: The exit read the tag once.
		TAG  SKU
		E2   mug`, "get", "alert", "d-1", "--addr", clitest.ServeAnswer(t, http.StatusOK, doc, nil))

	report.Tags, report.Evidence.EarlierSightings = append(report.Tags, event.Tag{EPC: "E3", SKU: "mug"}), 2
	doc = marshalAnswer(t, &action.Alert{ID: "d-1", State: action.StateWithdrawn, WithdrawalReason: event.WithdrawnSeenAgain,
		Time: noon, Stock: &event.StockAlert{Kind: event.AlertUnsoldExit, Location: "S1", Zone: "door", Gate: report}})
	checkOutput(t, `alert d-1 withdrawn
		unsold_exit at S1, sent 2026-06-01 12:00:00
		2 × mug left by door at 2026-06-01 11:59:00
		evidence for the strongest tag: The exit read the tag once. The exit had read the tag on 2 earlier occasions.
		withdrawn: seen in the store again
		TAG  SKU
		E2   mug
		E3   mug`, "get", "alert", "d-1", "--addr", clitest.ServeAnswer(t, http.StatusOK, doc, nil))
}

func TestGetAlertShowsThatAnOutageIsOver(t *testing.T) {
	noon := state.TimeOf(time.Date(2026, 6, 1, 12, 0, 0, 0, time.Local))
	doc := marshalAnswer(t, &action.Alert{ID: "d-1", State: action.StateWithdrawn, Time: noon,
		WithdrawalReason: event.WithdrawnTillsOnline,
		Stock:            &event.StockAlert{Kind: event.AlertTillsOffline, Location: "S1", Found: 6}})
	checkOutput(t, `alert d-1 withdrawn
		pos_offline at S1, sent 2026-06-01 12:00:00
		theft alerts were put on hold after 6 departures without a sale
		withdrawn: sales are arriving again, so theft alerts resume`,
		"get", "alert", "d-1", "--addr", clitest.ServeAnswer(t, http.StatusOK, doc, nil))
}

func TestGetAlertShowsMasterData(t *testing.T) {
	noon := state.TimeOf(time.Date(2026, 6, 1, 12, 0, 0, 0, time.Local))
	fault := &event.MasterDataAlert{Kind: event.AlertSharedGTIN, Detail: "a and b share a GTIN", Remedy: "resend one"}
	doc := marshalAnswer(t, &action.Alert{ID: "d-1", State: action.StateOpen, Time: noon, MasterData: fault})
	checkOutput(t, `alert d-1 open
		shared_gtin, sent 2026-06-01 12:00:00
		a and b share a GTIN
		remedy: resend one`, "get", "alert", "d-1", "--addr", clitest.ServeAnswer(t, http.StatusOK, doc, nil))
}
