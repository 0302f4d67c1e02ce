package apitest

import (
	"cmp"
	"context"
	"sync"

	"anabranch.dev/connectors"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/state"
)

// Cluster is a [connectors.Cluster] whose answers a test sets.
type Cluster struct {
	OnAsk    func(stage, query, key string, q state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error)
	OnSubmit func(e operators.Event, answer bool) (connectors.Reply, error)
	OnFind   func(id string) (stage, key string, err error)

	Letters    []operators.DeadLetter
	Reported   connectors.Status
	Digests    []connectors.ShardStatus
	Members    []connectors.NodeStatus
	Watched    chan connectors.Watched
	MembersErr error // of what concerns the members
	Err        error // of everything else
	Skipped    []uint64

	mu        sync.Mutex // guards what follows while requests are under way
	Submitted []operators.Event
	Contents  map[string]string // by idempotency key, as the cluster remembers them
}

// Ask implements [connectors.Cluster].
func (f *Cluster) Ask(_ context.Context, stage, query, key string, q state.Visitable, c connectors.Consistency) (state.Visitable, uint64, error) {
	if stage == "reference" && query == "names" { // asked after any answer with an SKU
		return nil, 0, connectors.ErrNotFound
	}
	return f.OnAsk(stage, query, key, q, c)
}

// Submit implements [connectors.Cluster].
func (f *Cluster) Submit(_ context.Context, e operators.Event, answer bool) (connectors.Reply, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if r, ok := e.Payload.Value.(*event.RequestMade); ok {
		return f.answerKeyClaim(r), nil
	}
	f.Submitted = append(f.Submitted, e)
	return f.OnSubmit(e, answer)
}

// answerKeyClaim returns what the cluster says of an idempotency key.
func (f *Cluster) answerKeyClaim(r *event.RequestMade) connectors.Reply {
	if r.Withdrawn {
		delete(f.Contents, r.Key)
		return connectors.Reply{Outcome: "applied"}
	}
	if f.Contents == nil {
		f.Contents = map[string]string{}
	}
	f.Contents[r.Key] = cmp.Or(f.Contents[r.Key], r.Content)
	return connectors.Reply{Outcome: "applied", Decision: f.Contents[r.Key]}
}

// FindDecision implements [connectors.Cluster].
func (f *Cluster) FindDecision(_ context.Context, id string) (stage, key string, err error) {
	return f.OnFind(id)
}

// DeadLetters implements [connectors.Cluster].
func (f *Cluster) DeadLetters(_ context.Context, filter connectors.DeadLetterFilter) ([]operators.DeadLetter, error) {
	var out []operators.DeadLetter
	for _, d := range f.Letters {
		if (filter.Code == "" || filter.Code == d.Code) && (filter.Type == "" || filter.Type == d.Type) && len(out) < filter.Limit {
			out = append(out, d)
		}
	}
	return out, f.Err
}

// DeadLetter implements [connectors.Cluster].
func (f *Cluster) DeadLetter(_ context.Context, id string) (operators.DeadLetter, error) {
	for _, d := range f.Letters {
		if d.ID == id {
			return d, f.Err
		}
	}
	return operators.DeadLetter{}, connectors.ErrNotFound
}

// Redrive implements [connectors.Cluster].
func (f *Cluster) Redrive(_ context.Context, id string) (connectors.Reply, error) {
	return connectors.Reply{Outcome: "applied", Index: 12}, f.Err
}

// Status implements [connectors.Cluster].
func (f *Cluster) Status(context.Context) (connectors.Status, error) { return f.Reported, f.Err }

// Shards implements [connectors.Cluster].
func (f *Cluster) Shards(context.Context) ([]connectors.ShardStatus, error) { return f.Digests, f.Err }

// Watch implements [connectors.Cluster].
func (f *Cluster) Watch(context.Context) <-chan connectors.Watched { return f.Watched }

var _ connectors.Cluster = (*Cluster)(nil)

// NewRunning returns a ready node with two groups.
func NewRunning() *Cluster {
	return &Cluster{Reported: connectors.Status{Node: "n1", Cluster: "dev", Ready: true,
		Groups: []connectors.GroupStatus{{Group: 0, Role: "leader", Applied: 30, LogTime: 1_700_000_000_000_000}, {Group: 1, Applied: 20}},
		Inputs: []connectors.InputStatus{{Name: "retail.sales", Partition: 2, Bad: 1}}}}
}

// NewAnswering returns a cluster that answers queries by "STAGE/QUERY", and applies every event.
func NewAnswering(answers map[string]state.Visitable) *Cluster {
	f := NewRunning()
	f.OnAsk = func(stage, query, _ string, _ state.Visitable, _ connectors.Consistency) (state.Visitable, uint64, error) {
		if answer := answers[stage+"/"+query]; answer != nil {
			return answer, 1, nil
		}
		return nil, 0, connectors.ErrNotFound
	}
	f.OnFind = func(string) (string, string, error) { return "action", "key", nil }
	f.OnSubmit = func(operators.Event, bool) (connectors.Reply, error) {
		return connectors.Reply{Outcome: "applied"}, nil
	}
	return f
}

// EmitRecord hands a record to the live feed.
func (f *Cluster) EmitRecord(id, recordType string, payload state.Visitable) {
	f.Watched <- connectors.Watched{Record: &operators.Record{Topic: "alerts", Type: recordType, ID: id, Payload: state.Nested{Value: payload}}}
}
