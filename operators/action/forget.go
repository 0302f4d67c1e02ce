package action

import (
	"cmp"
	"slices"

	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// No frequency cap bounds the offers of service rules. But every purchase reads all of a customer's alerts, a merge
// all their causes, and an erasure both. So each table has a limit, far above what a person causes.
const (
	// Limit (customers): Alerts per customer.
	// Beyond (forgets customer_alerts): The oldest 32 are deleted, open alerts last. A deleted alert does not escalate,
	// and cannot be explained or responded to.
	maxAlerts = 128
	// Limit (customers): Triggers (such as store visits) remembered per customer, so that one trigger does not cause
	// the same offer twice.
	// Beyond (forgets handled_causes): The oldest 32 triggers are deleted, starting with triggers whose offer was
	// suppressed. A deleted trigger can cause an offer again.
	maxHandledCauses = 256
	// forgottenAtOnce lets many new rows share one search of a full table. An order may bring one for each line.
	forgottenAtOnce = 32
)

func (o *Operator) storeCause(c operators.Context, cause string, handled HandledCause) {
	if o.hasFullCauses(c) && o.causes.Stored(c, cause) == nil {
		o.dropOldCauses(c)
	}
	o.causes.Set(c, cause, handled)
}

func (o *Operator) hasFullCauses(c operators.Context) bool {
	return c.Level() >= feature.SteppedScans && o.causes.Count(c) >= maxHandledCauses
}

func (o *Operator) dropOldCauses(c operators.Context) {
	rows := findSpareRows(c, o.causes, maxHandledCauses, func(x *HandledCause) state.Time {
		if x.Suppressed == "" {
			return x.Time + CausesKept
		}
		return x.Time
	})
	o.causes.DeleteKeys(c, rows)
	operators.CountForgotten(c, "handled_causes", len(rows))
}

func (o *Operator) makeRoomForAlert(c operators.Context) {
	if c.Level() < feature.SteppedScans || o.alerts.Count(c) < maxAlerts {
		return
	}
	rows := findSpareRows(c, o.alerts, maxAlerts, func(a *Alert) state.Time {
		if a.isOpenAt(c.LogTime()) || o.openFeedback().isUncounted(c, a.ID) {
			return a.Time + AlertsKept
		}
		return a.Time
	})
	for _, id := range rows {
		o.escalateTimer.Clear(c, id)
		o.alerts.Delete(c, id)
		o.openFeedback().dropFeedback(c, id)
	}
	operators.CountForgotten(c, "customer_alerts", len(rows))
}

// findSpareRows returns the keys of the oldest rows, which must go for a full table to take [forgottenAtOnce] more.
// Of a table that an earlier feature level has let grow it searches only a part, and the next new row another.
func findSpareRows[R any](c operators.Context, table operators.Table[R], limit int, timeOf func(*R) state.Time) (rows []string) {
	type timedRow struct {
		row  string
		time state.Time
	}
	var all []timedRow
	table.Scan(c, "", func(row string, value *R) bool {
		all = append(all, timedRow{row, timeOf(value)})
		return len(all) < 2*limit
	})
	slices.SortStableFunc(all, func(a, b timedRow) int { return cmp.Compare(a.time, b.time) })
	for _, x := range all[:len(all)-limit+forgottenAtOnce] {
		rows = append(rows, x.row)
	}
	return rows
}
