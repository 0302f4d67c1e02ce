package core

import (
	"anabranch.dev/operators"
	"anabranch.dev/state"
)

// redriver is the part that retries a dead letter on request. It has no rows.
//
// Invariants: a dead letter is retried at most once; if its message fails again, that is a
// new dead letter. An outside event still counts with exactly one outcome.
type redriver struct {
	*txn
	inputs      *inputs
	outcomes    *outcomes
	outbox      *outbox
	deadLetters *deadLetters
	dispatcher  *dispatcher
}

// CodeDeadLetterUnknown refuses to redrive or dismiss a dead letter that does not exist.
const CodeDeadLetterUnknown = "dead_letter_unknown"

// redriveLetter deletes a dead letter, applies its message and returns the outcome.
func (r *redriver) redriveLetter(k *Control) Reply {
	shard, l, code := r.findRedrivable(k)
	reply := newControlReply(k.ID, code)
	if code != "" {
		return reply
	}
	r.deadLetters.deleteLetter(shard, l.ID)
	m := &Message{Kind: KindEvent, Port: l.Port, Key: l.Key, Time: l.Cause.Time, Cause: l.Cause, TopicID: l.TopicID, Payload: l.Payload}
	counter := r.outcomes.touchCounter(m)
	r.outbox.closeBlock()
	replies, records, before := len(r.out.Replies), len(r.out.Records), *counter
	r.retryMessage(shard, m, l, k.Event)
	r.outbox.closeBlock()
	r.out.Replies = r.out.Replies[:replies] // the redrive's reply replaces them
	switch {
	case counter.Duplicates > before.Duplicates:
		reply.Outcome = OutcomeDuplicate
	case counter.Ignored > before.Ignored:
		reply.Outcome = OutcomeIgnored
	}
	for _, record := range r.out.Records[records:] { // new records have values on every replica
		if again, ok := record.Payload.Value.(*operators.DeadLetter); ok {
			reply.Outcome, reply.DeadLetter, reply.Code = OutcomeDeadLetter, again.ID, again.Code
			reply.Detail = describeLetter(again)
			break
		}
	}
	return reply
}

func (r *redriver) findRedrivable(k *Control) (shard state.Shard, l *operators.DeadLetter, code string) {
	switch shard, l, code = r.deadLetters.findServedLetter(k.DeadLetter); {
	case code != "":
	case l.External && (k.Event == nil || k.Event.Offset != l.Cause.Offset || k.Event.Index != l.Cause.Index):
		code = "event_missing"
	case !l.External && l.Port == 0:
		code = "not_redrivable"
	}
	return shard, l, code
}

// retryMessage applies m, the message of l. reread is an external event, read from Kafka again.
func (r *redriver) retryMessage(shard state.Shard, m *Message, l *operators.DeadLetter, reread *operators.Event) {
	switch {
	case l.External:
		m.Kind, m.Payload = KindPrimary, state.Nested{}
		r.outcomes.uncountDeadLetter(m)
		e, code := r.dispatcher.resolveEvent(reread, true)
		if code != "" {
			r.dispatcher.failAtSource(shard, m, &e, code)
			return
		}
		e.addressMessage(m)
		r.recountFold(m, l)
		m.Time, m.Cause.Source, m.Cause.ID, m.Cause.Time = e.Time, e.Source, e.ID, e.Time
		if e.Change != nil {
			m.Change = new(*e.Change.WithRepeat(e.FindRepeat(l.Cause.ID), &m.Cause))
			m.Change.Transaction = nil // it is over
		}
		r.dispatcher.routePrimary(shard, m, &e)
	case r.cfg.Plan.Timer(uint32(l.Port)) != nil:
		var id string
		if len(l.Fields) > 0 {
			id = l.Fields[0].Value
		}
		m.Time = r.logTime
		r.dispatcher.deliverTimer(shard, m, id)
	case isCommandLetter(r.cfg.Plan, l):
		m.Kind = KindPrimary
		r.dispatcher.decodePrimary(m)
		r.outcomes.uncountDeadLetter(m)
		r.dispatcher.receivePrimary(shard, m)
	default:
		r.dispatcher.receiveDerived(shard, m)
	}
}

// recountFold accounts for all but the first event of a [folded] message that is retried. If it
// failed at the source, they were never counted.
func (r *redriver) recountFold(m *Message, l *operators.DeadLetter) {
	further := countEvents(m) - 1
	if further == 0 {
		return
	}
	if p := r.inputs.findServed(Partition{m.Cause.Topic, m.TopicID, m.Cause.Partition}); p != nil && l.Stage == sourceStage {
		p.advanceTo(p.Next, further)
	} else {
		r.outcomes.touchCounter(m).DeadLetters -= further
	}
}
