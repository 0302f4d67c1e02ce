package operators

import (
	"anabranch.dev/internal/lib/feature"
	"anabranch.dev/state"
)

// DryRun is a [Context] in which a query calls a handler to see what that would do. It reads what the query reads,
// collects what the handler emits, and drops all that it writes. An [Overlay] remembers the writes instead.
type DryRun struct {
	Reader
	NoCall
	Now     state.Time
	Emitted []Emitted

	level   uint8
	scratch *any
}

// Emitted is an event that a [DryRun] has kept from being sent.
type Emitted struct {
	Port  *OutPort
	Key   string
	Event state.Visitable
}

// NewDryRun begins a dry run at the asker's time, because the log time of a quiet group stands still. Under the
// replay clock, and if that time is earlier, it begins at log time.
func NewDryRun(r Reader, now state.Time) *DryRun {
	engine := EngineOf(r)
	d := &DryRun{Reader: r, Now: engine.Present(), scratch: engine.QueryScratch()}
	if !engine.IsReplay() {
		d.Now = max(d.Now, now)
	}
	// A dry run stores nothing, so it needs no older format. But its questions and answers may travel
	// between nodes, and lose on the way the fields that are not in force.
	d.level = max(engine.Level(), feature.DeliveryServices)
	return d
}

// A dry run is its own [Engine], because it has its own time and must pass on no effect.
var _ Engine = (*DryRun)(nil)

func (d *DryRun) Present() state.Time                { return d.Now }
func (d *DryRun) Backlog() state.Time                { return 0 }
func (d *DryRun) IsReplay() bool                     { return IsReplay(d.Reader) }
func (d *DryRun) FoundedAt() uint64                  { return EngineOf(d.Reader).FoundedAt() }
func (d *DryRun) BroadcastChanges() uint64           { return EngineOf(d.Reader).BroadcastChanges() }
func (d *DryRun) TableChanges(t *state.Table) uint64 { return EngineOf(d.Reader).TableChanges(t) }
func (d *DryRun) QueryScratch() *any                 { return new(any) } // a nested run must not share memory

// HasRows serves [Table.HasRows].
func (d *DryRun) HasRows(t *state.Table) bool { return hasRows(d.Reader, t) }

// Emit implements [Context], as do the methods below.
func (d *DryRun) Emit(out *OutPort, key string, e state.Visitable) string {
	d.Emitted = append(d.Emitted, Emitted{out, key, e})
	return ""
}

func (d *DryRun) LogTime() state.Time                               { return d.Now }
func (d *DryRun) EventTime() state.Time                             { return d.Now }
func (d *DryRun) Watermark() state.Time                             { return d.Now }
func (d *DryRun) Cause() Cause                                      { return Cause{} }
func (d *DryRun) Level() uint8                                      { return d.level }
func (d *DryRun) Request() string                                   { return "" }
func (d *DryRun) Scratch() *any                                     { return d.scratch }
func (d *DryRun) SetRow(*state.Table, string, state.Visitable)      {}
func (d *DryRun) DeleteRow(*state.Table, string)                    {}
func (d *DryRun) Publish(*PublicationPort, string, state.Visitable) {}
func (d *DryRun) SetTimer(*TimerPort, string, state.Time)           {}
func (d *DryRun) ClearTimer(*TimerPort, string)                     {}
func (d *DryRun) Answer(string, string)                             {}
