package preview

import (
	"slices"
	"strings"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// stepTimer names the timer by which an attempt goes on after a pause. An order's other timers are for later times.
const stepTimer = "step"

// run is a dry run that remembers what it writes. It copies a table when it first writes to it.
// [operators.Context] documents its exported methods.
type run struct {
	*operators.DryRun
	copies   map[*state.Table][]operators.ListedRow // by key
	nextStep func() error                           // nil unless the attempt has paused
}

func newRun(r operators.Reader, now state.Time) *run {
	return &run{DryRun: operators.NewDryRun(r, now), copies: map[*state.Table][]operators.ListedRow{}}
}

func (r *run) SetTimer(timer *operators.TimerPort, id string, _ state.Time) {
	if timer.Name == stepTimer {
		r.nextStep = func() error { return timer.Fire(r, id) }
	}
}

func (r *run) ClearTimer(timer *operators.TimerPort, _ string) {
	if timer.Name == stepTimer {
		r.nextStep = nil
	}
}

// takeStep ends the attempt's pause at once.
func (r *run) takeStep() error {
	step := r.nextStep
	r.nextStep = nil
	return step()
}

func findRow(rows []operators.ListedRow, key string) (at int, found bool) {
	return slices.BinarySearchFunc(rows, key, func(row operators.ListedRow, key string) int { return strings.Compare(row.Key, key) })
}

func (r *run) Row(t *state.Table, key string) state.Visitable {
	rows, isCopied := r.copies[t]
	if !isCopied {
		return r.Reader.Row(t, key)
	}
	if at, found := findRow(rows, key); found {
		return rows[at].Value
	}
	return nil
}

func (r *run) CountRows(t *state.Table) int {
	if rows, isCopied := r.copies[t]; isCopied {
		return len(rows)
	}
	return r.Reader.CountRows(t)
}

// HasRows is what [operators.Table.HasRows] asks for. Without it, that would ask the stored rows alone.
func (r *run) HasRows(t *state.Table) bool { return r.CountRows(t) > 0 }

func (r *run) ScanRows(t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	rows, isCopied := r.copies[t]
	if !isCopied {
		r.Reader.ScanRows(t, prefix, from, fn)
		return
	}
	first, _ := findRow(rows, max(prefix, from))
	for _, row := range rows[first:] {
		if !strings.HasPrefix(row.Key, prefix) || !fn(row.Key, row.Value) {
			return
		}
	}
}

func (r *run) SetRow(t *state.Table, key string, value state.Visitable) {
	r.DeleteRow(t, key)
	at, _ := findRow(r.copies[t], key)
	r.copies[t] = slices.Insert(r.copies[t], at, operators.ListedRow{Key: key, Value: value})
}

func (r *run) DeleteRow(t *state.Table, key string) {
	rows, isCopied := r.copies[t]
	if !isCopied {
		r.Reader.ScanRows(t, "", "", func(key string, value state.Visitable) bool {
			rows = append(rows, operators.ListedRow{Key: key, Value: value})
			return true
		})
	}
	if at, found := findRow(rows, key); found {
		rows = slices.Delete(rows, at, at+1)
	}
	r.copies[t] = rows
}
