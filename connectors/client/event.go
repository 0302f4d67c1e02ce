package client

import (
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// Event is an input event.
type Event struct {
	// ID is required, and unique within Source. The cluster applies an event that it gets twice only once.
	ID string
	// Source is the producer's name. The HTTP API's default is "api".
	Source string
	// Type is required only if Data's struct serves several event types, as event.Click does.
	Type string
	// Time is when the event happened. The default of [Client.Send] is the time of the call.
	Time time.Time
	// Data points to a struct of package event, such as event.StockCounted, or to an input of your own topology.
	//
	// In an event.PolicyPublished, start from the section's defaults if it has any, such as
	// event.DefaultDeadlinesPolicy(). A false or 0 in such a section is published as false or 0.
	Data state.Visitable
}

// MarshalJSON returns the event in the format of the HTTP API and the input topics. An event for a topic needs Source
// and Time. Optional fields that have their zero value are omitted, except in a policy; see [Event.Data].
func (e Event) MarshalJSON() ([]byte, error) {
	if e.ID == "" {
		return nil, errors.New("the event has no ID; set one that stays the same if you send the event again")
	}
	data := reflect.ValueOf(e.Data)
	if data.Kind() != reflect.Pointer || data.Elem().Kind() != reflect.Struct {
		return nil, errors.New("the event has no Data; set it to a pointer to the event's struct")
	}
	eventType, err := chooseType(e.Type, data.Elem().Type())
	if err != nil {
		return nil, err
	}
	w := newEventWriter(data.Elem().Type())
	w.String("id", &e.ID)
	w.String("source", &e.Source)
	w.String("type", &eventType)
	if !e.Time.IsZero() {
		w.Time("time", new(state.TimeOf(e.Time)))
	}
	e.Data.Visit(w)
	return w.finish()
}

// chooseType returns the event type of a struct, which its operators.Input fields declare.
func chooseType(given string, t reflect.Type) (string, error) {
	var declared []string
	for f := range t.Fields() {
		if f.Type == reflect.TypeFor[operators.Input]() {
			declared = append(declared, f.Tag.Get("type"))
		}
	}
	switch {
	case given != "" && (declared == nil || slices.Contains(declared, given)):
		return given, nil
	case declared == nil:
		return "", fmt.Errorf("%s is not marked as an input event; use another struct, or set Type", t)
	case given == "" && len(declared) == 1:
		return declared[0], nil
	}
	return "", fmt.Errorf("the event's Type is %q, but a %s needs one of: %s", given, t, strings.Join(declared, ", "))
}
