package action_test

import (
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/operators/event"
)

// triggerWeekly repeats a trigger in a store. The last argument says how often.
func (w *world) triggerWeekly(t *testing.T, d *datadriven.TestData) (out string) {
	weeks, location := 0, ""
	d.ScanArgs(t, "weeks", &weeks)
	d.ScanArgs(t, "location", &location)
	for range weeks {
		out += w.tell(t, &datadriven.TestData{Cmd: "clock", CmdArgs: []datadriven.CmdArg{{Key: "+7d"}}})
		w.person(d.CmdArgs[0].Key).Presence = &event.Presence{Location: location, Since: w.Now()}
		out += w.tell(t, &datadriven.TestData{Cmd: "trigger", CmdArgs: d.CmdArgs[:len(d.CmdArgs)-1]})
	}
	return out
}
