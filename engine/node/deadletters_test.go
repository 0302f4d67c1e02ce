package node

import (
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/core"
	"anabranch.dev/internal/testing/countertest"
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

func TestDeadLetters(t *testing.T) {
	t.Parallel()
	b := startBroker(t, 0, allTopics...)
	produce(t, b.Addr(), []byte("garbage"), countertest.Line("n1", "a", -1), countertest.Line("g1", "a", 1), []byte("more garbage"))
	r := start(t, newConfig(t, t.TempDir(), b.Addr()))
	r.ready()
	ctx := patient(t)
	if reply, err := r.Submit(ctx, countertest.Event("api1", "b", -5), false); err != nil || reply.Outcome != core.OutcomeDeadLetter {
		t.Fatalf("Submit = %+v, %v; want a dead letter", reply, err)
	}
	consume(t, b.Addr(), "t.dead-letters", 4)
	all, err := r.DeadLetters(ctx, connectors.DeadLetterFilter{})
	if err != nil || len(all) != 4 {
		t.Fatalf("DeadLetters = %v, %v; want 4", all, err)
	}
	for i := range all[1:] {
		if all[i].LogTime > all[i+1].LogTime {
			t.Errorf("dead letters %d and %d are not oldest first", i, i+1)
		}
	}
	bad, err := r.DeadLetters(ctx, connectors.DeadLetterFilter{Code: "unreadable", Limit: 1})
	if err != nil || len(bad) != 1 {
		t.Fatalf("DeadLetters of unreadable, 1 at most = %v, %v; want 1", bad, err)
	}
	next, err := r.DeadLetters(ctx, connectors.DeadLetterFilter{Code: "unreadable", After: bad[0].ID})
	if err != nil || len(next) != 1 || next[0].ID == bad[0].ID {
		t.Fatalf("DeadLetters after the first = %v, %v; want the other one", next, err)
	}
	// Its bytes are read again from the topic, and are as bad as they were.
	reply, err := r.Redrive(ctx, bad[0].ID)
	if err != nil || reply.Outcome != core.OutcomeDeadLetter || reply.Code != "unreadable" || reply.DeadLetter == bad[0].ID {
		t.Errorf("Redrive = %+v, %v; want another dead letter, unreadable", reply, err)
	}
	if _, err := r.DeadLetter(ctx, bad[0].ID); !errors.Is(err, connectors.ErrNotFound) {
		t.Errorf("DeadLetter after its redrive = %v; want %v", err, connectors.ErrNotFound)
	}
	r.mustEnd()
}

// recordType is the type that a mapping gives to a record of which it has made no event.
const recordType = "record"

// repeater is a mapping that makes an event of each of these types, under its own id.
type repeater []string

func (types repeater) Decode(topic string, r *connectors.RawRecord, emit func(operators.Event)) operators.Mark {
	return countertest.Codec{}.Decode(topic, r, func(e operators.Event) {
		for _, e.Type = range types {
			if e.ID += "+"; e.Type == recordType {
				e = operators.Event{Offset: r.Offset, Type: recordType, Reject: &operators.Reject{Code: "unmatched", Hash: r.Value}}
			}
			emit(e)
		}
	})
}

func TestRedriveAppliesAllEventsOfAnUnmappedRecord(t *testing.T) {
	t.Parallel()
	r := newRig(t, 1, func(_ int, cfg *Config) {
		cfg.NewDecoder = func(t connectors.Topic) (connectors.Decoder, error) { return repeater(strings.Fields(t.Mapping)), nil }
	})
	r.startAll()
	r.ready()
	r.produceTo("shop", "a", time.Now())
	r.putTopic(0, "shop", "earliest", recordType)
	var letters []operators.DeadLetter
	eventually(t, "the dead letters", func() bool {
		var err error
		letters, err = r.nodes[0].DeadLetters(patient(t), connectors.DeadLetterFilter{})
		return err == nil && len(letters) == partitions
	})
	good := countertest.Event("", "", 0).Type + " "
	for _, tt := range []struct {
		mapping, code string
		sum           int64
	}{{good + "unknown", "several_events", 0}, {good + good + good, "", 3}, {good + good + good + good, core.CodeDeadLetterUnknown, 3}} {
		r.putTopic(0, "shop", "earliest", tt.mapping)
		reply, err := r.nodes[0].Redrive(patient(t), letters[0].ID)
		if err != nil || reply.Code != tt.code {
			t.Fatalf("Redrive as %q = %+v, %v; want the code %q", tt.mapping, reply, err, tt.code)
		}
		r.awaitSum("a", tt.sum)
	}
}

// screener refuses every event once it is strict, as a later build might.
type screener struct{ isStrict atomic.Bool }

func (s *screener) ScreenInput(e state.Visitable) *operators.Rejection {
	if !s.isStrict.Load() {
		return nil
	}
	if e.(*countertest.Added).Name == "panic" {
		panic("told to")
	}
	return &operators.Rejection{Code: "screened", Detail: e.(*countertest.Added).Name}
}

func TestScreenedEventIsNeitherSubmittedNorRedriven(t *testing.T) {
	t.Parallel()
	for _, level := range []uint64{core.Level - 1, core.Level} {
		cfg, s := newConfig(t, t.TempDir(), startBroker(t, 0, allTopics...).Addr()), new(screener)
		cfg.MaxLevel, cfg.Plan.Input("added").Screener = level, s
		r := start(t, cfg)
		r.ready()
		ctx := patient(t)
		failed, err := r.Submit(ctx, countertest.Event("1", "old", -5), false)
		if err != nil || failed.Outcome != core.OutcomeDeadLetter {
			t.Fatalf("Submit = %+v, %v; want a dead letter", failed, err)
		}
		s.isStrict.Store(true)
		want := connectors.Reply{Outcome: core.OutcomeRefused, Code: "screened", Detail: "new"}
		if reply, err := r.Submit(ctx, countertest.Event("2", "new", 1), false); err != nil || reply != want {
			t.Errorf("level %d: Submit = %+v, %v; want %+v", level, reply, err, want)
		}
		if reply, err := r.Submit(ctx, countertest.Event("3", "panic", 1), false); err != nil || reply.Code != operators.CodeOperatorPanic {
			t.Errorf("level %d: Submit = %+v, %v; want the panic as a refusal", level, reply, err)
		}
		want.Detail = "old"
		if reply, err := r.Redrive(ctx, failed.DeadLetter); err != nil || reply != want {
			t.Errorf("level %d: Redrive = %+v, %v; want %+v", level, reply, err, want)
		}
		if all, err := r.DeadLetters(ctx, connectors.DeadLetterFilter{}); err != nil || len(all) != 1 || all[0].ID != failed.DeadLetter {
			t.Errorf("level %d: DeadLetters = %v, %v; want only the first", level, all, err)
		}
		r.mustEnd()
	}
}
