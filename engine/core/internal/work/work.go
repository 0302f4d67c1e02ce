// Package work counts the work that the messages of a log entry cause.
package work

import (
	"fmt"

	"anabranch.dev/state"
)

// Work is what one message has caused in its group: an outside event, a timer or a message from a lane, with all
// local messages that follow from it. One goroutine does the work of all senders, so it is what the others wait for.
//
// Work is only reported. No result may depend on it, because another build may count otherwise.
type Work struct {
	Calls int // of handlers
	Rows  int // read, written or deleted. A timer and an emitted event count as one each
	Bytes int // at most, of the rows and records that were written
}

// Budget is the most work that a message may cause. An operator must do what is larger in steps, because the core
// makes none. Stories and the simulator fail above it. A node does not, but logs slow entries.
//
// It is no bound on an entry. The lines of a large order, sale or return exceed it, and run to completion all
// the same; the core's router says why. And each timer is a message, so a pass of its scheduler may take any number of budgets.
var Budget = Work{Calls: budgetCalls, Rows: budgetRows, Bytes: budgetBytes}

const (
	// Limit (operators): Handler calls per event or timer in a story test.
	// Beyond (refusal): The test fails, unless `Suite.Budget` allows more. Nodes ignore this limit.
	budgetCalls = 2_000
	// Limit (operators): Rows accessed, including timers and events, per event or timer in a story test.
	// Beyond (refusal): The test fails, unless `Suite.Budget` allows more. Nodes ignore this limit.
	budgetRows = 20_000
	// Limit (operators): The size of the rows and records written per event or timer in a story test.
	// Beyond (refusal): The test fails, unless `Suite.Budget` allows more. Nodes ignore this limit.
	budgetBytes = 8 << 20
)

// Exceeds reports whether w is above limit in any respect.
func (w Work) Exceeds(limit Work) bool {
	return w.Calls > limit.Calls || w.Rows > limit.Rows || w.Bytes > limit.Bytes
}

func (w Work) String() string {
	return fmt.Sprintf("%d calls, %d rows and %d bytes", w.Calls, w.Rows, w.Bytes)
}

// Peak is the most work of each kind that one of several messages has caused.
type Peak struct {
	Work
	Stage, Type string // where the message with the most rows began; empty if it has no name
}

// Include raises p to cover other.
func (p *Peak) Include(other *Peak) {
	if other.Rows > p.Rows || other.Rows == p.Rows && other.Type != "" {
		p.Stage, p.Type = other.Stage, other.Type
	}
	p.Calls, p.Rows, p.Bytes = max(p.Calls, other.Calls), max(p.Rows, other.Rows), max(p.Bytes, other.Bytes)
}

// CheckBudget returns an error that names the message, if p is above the [Budget].
func (p *Peak) CheckBudget() error { return p.CheckLimit(Budget) }

// CheckLimit is [Peak.CheckBudget] for another budget.
func (p *Peak) CheckLimit(budget Work) error {
	if p.Exceeds(budget) {
		return fmt.Errorf("%s at stage %s caused %s; the budget is %s", p.Type, p.Stage, p.Work, budget)
	}
	return nil
}

// Meter counts the work of the current message, and keeps the peak of the entry. It counts what operators do
// and the dead letters that the core reads. The few rows that the core writes for every message are left out.
type Meter struct {
	Current   Peak
	Peak      Peak
	EntryRows int // of the ended messages, and of the core's steps

	// A scan calls countRow, which calls visit. Both are kept here so that a scan allocates no closure.
	visit, countRow func(row string, value state.Visitable) bool
}

// NewMeter returns a meter that has counted nothing.
func NewMeter() *Meter {
	m := &Meter{}
	m.countRow = func(row string, value state.Visitable) bool {
		m.Current.Rows++
		visit := m.visit
		more := visit(row, value)
		m.visit = visit // it may have scanned too, and that scan may have ended in a panic
		return more
	}
	return m
}

// BeginEntry drops what queries have counted since the last entry.
func (m *Meter) BeginEntry() { m.Current, m.Peak, m.EntryRows = Peak{}, Peak{}, 0 }

// EndMessage adds the current message to the entry.
func (m *Meter) EndMessage() {
	m.Peak.Include(&m.Current)
	m.EntryRows += m.Current.Rows
	m.Current = Peak{}
}

// NameMessage says where the current message began.
func (m *Meter) NameMessage(stage, messageType string) {
	m.Current.Stage, m.Current.Type = stage, messageType
}

// CountCall counts a call of a handler.
func (m *Meter) CountCall() { m.Current.Calls++ }

// CountRows counts rows that were read, written or deleted.
func (m *Meter) CountRows(n int) { m.Current.Rows += n }

// CountBytes counts bytes that were written.
func (m *Meter) CountBytes(bytes int) { m.Current.Bytes += bytes }

// CountStep counts the rows of an expiry or a flush. Each has a limit of its own, so they count only for the entry.
func (m *Meter) CountStep(rows int) { m.EntryRows += rows }

// ScanRows is [state.Cell.Scan], and counts the rows that fn is shown. fn may scan too.
func (m *Meter) ScanRows(cell state.Cell, t *state.Table, prefix, from string, fn func(string, state.Visitable) bool) {
	m.visit = fn
	cell.Scan(t, prefix, from, m.countRow)
}
