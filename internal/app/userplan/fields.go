package userplan

import (
	"cmp"
	"log/slog"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/topology"
)

// ListInputTypes returns the event types that a plan consumes, for a decoder. codes and verbatim
// say which of their fields are kept; see [wire.Type].
func ListInputTypes(p *topology.Plan, codes []string, verbatim bool) []wire.Type {
	list := make([]wire.Type, len(p.Inputs))
	for i, in := range p.Inputs {
		list[i] = wire.Type{Name: in.Type, New: in.Port.New, Codes: codes, Verbatim: verbatim}
	}
	return list
}

// WarnOfDroppedFields logs the string fields that will always be empty, so that a field
// missing from Codes is not mistaken for a bug in an operator. A nil log means the default one.
func WarnOfDroppedFields(log *slog.Logger, types []wire.Type) {
	var fields []string
	for i := range types {
		for _, name := range types[i].DroppedFields() {
			fields = append(fields, types[i].Name+"."+name)
		}
	}
	if len(fields) > 0 {
		cmp.Or(log, slog.Default()).Warn("string fields of incoming events are dropped because Codes does not list "+
			"them; add the fields to Codes, or keep all fields by omitting Codes and, in app.Config, setting Verbatim",
			"fields", fields)
	}
}
