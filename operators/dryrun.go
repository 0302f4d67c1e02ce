package operators

import (
	"anabranch.dev/internal/feature"
	"anabranch.dev/state"
)

// DryRun is a [Context] in which a query calls a handler to see what that would do. It reads what the query reads,
// collects what the handler emits, and drops all that it writes.
type DryRun struct {
	Reader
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
	d := &DryRun{Reader: r, Now: Present(r), level: feature.Newest, scratch: new(any)}
	if !IsReplay(r) {
		d.Now = max(d.Now, now)
	}
	if group, ok := r.(interface{ Level() uint8 }); ok {
		// A dry run stores nothing, so it needs no older format. But its questions and answers may travel
		// between nodes, and lose on the way the fields that are not in force.
		d.level = max(group.Level(), feature.DeliveryServices)
	}
	if queries, ok := r.(interface{ QueryScratch() *any }); ok {
		d.scratch = queries.QueryScratch()
	}
	return d
}

func (d *DryRun) queryReader() Reader { return d.Reader }

// unwrapReader returns the engine's reader behind a dry run, which has more methods than [Reader]. Any other reader is returned as it is.
func unwrapReader(r Reader) Reader {
	if run, ok := r.(interface{ queryReader() Reader }); ok {
		return run.queryReader()
	}
	return r
}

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
