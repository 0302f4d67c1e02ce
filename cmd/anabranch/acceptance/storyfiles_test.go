package acceptance

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/bench/replay"
	"anabranch.dev/connectors"
	"anabranch.dev/connectors/kafka"
	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
	"anabranch.dev/internal/testing/storytest"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators"
	"anabranch.dev/operators/operatortest"
	"anabranch.dev/state"
	"anabranch.dev/topology/retail"
)

var storiesOfPersons = []string{"wang_xiaoming_at_once", "wang_xiaoming_late", "ten_visits", "complaint"}

// Stories of persons are told twice: to cores in memory, where package retail has
// them word for word, and through Kafka to three processes, a leader of which is killed
// in the middle. The same comes out, once.
func TestPersonsThroughKafka(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // tells stories of persons to three processes
	for i, name := range storiesOfPersons {
		for groups := 1; groups <= 2; groups++ {
			if !tier.IsFull() && groups != i%2+1 {
				continue
			}
			t.Run(fmt.Sprintf("%s in %d groups", name, groups), func(t *testing.T) {
				r := newRetelling(t, groups)
				r.tell(filepath.Join("..", "..", "..", "topology", "retail", "testdata", "stories", name))
				r.retell()
			})
		}
	}
}

// The complaint with service routing and credit. A leader is killed during the call, while the alert
// escalates, and during the exchange.
func TestComplaintThroughKafka(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // tells a story to three processes
	for groups := 1; groups <= 2; groups++ {
		t.Run(fmt.Sprintf("groups %d", groups), func(t *testing.T) {
			r := newRetelling(t, groups)
			r.tell(filepath.Join("..", "..", "..", "topology", "retail", "testdata", "stories", "complaint_served"))
			after := func(kind string) int {
				return 1 + slices.IndexFunc(r.said, func(s said) bool { return strings.Contains(s.value, `"type":"`+kind+`"`) })
			}
			r.kills, r.asks = []int{after("service.contacted"), after("cart.added") + 2, after("return.received")}, true
			node := r.retell().nodes[0]
			for sku, want := range map[string]int64{"SHIRT-M": 1, "SHIRT-L": 0} {
				var stock struct{ Places []stockLevel }
				if err := node.Get("/v1/stock/"+sku, &stock); err != nil || stock.Places[0].Location != "S5" || stock.Places[0].OnHand != want {
					t.Errorf("stock of %s = %+v, %v; want %d at S5", sku, stock, err, want)
				}
			}
			wantCredit(t, node, map[string]string{"staff/G5": "139.30", "staff/A1": "9.95", "accounts/location:S5": "49.75", "accounts/location:WEB": "0.00", "accounts/sales": "199.00"})
		})
	}
}

// retelling is a story that was told in memory, and is told again through Kafka.
type retelling struct {
	t          *testing.T
	groups     int
	key        string
	pseudonyms *wire.Pseudonymiser
	decoder    *wire.Decoder
	encoder    *wire.Encoder
	plan       *operatortest.Suite
	story      *operatortest.Story
	said       []said
	end        state.Time
	want       *recordCounts     // what came out
	ids        map[string]string // decision ids of that, with what they stand for
	kills      []int             // a leader is killed before each of these in said; by default in the middle
	asks       bool              // customers are looked up where the story does so
	pick       func(n int) int   // if set, chooses which waiting message between groups arrives next in memory
}

// said is an event as it stands in its topic, or, without one, that time has passed.
type said struct {
	at           state.Time // when it was told, not when it happened
	topic, value string
	known        *whois       // it was no event: somebody has asked for an identifier, whose type and value these are
	read         customerRead // the rest of that answer
}

func newRetelling(t *testing.T, groups int) *retelling {
	t.Helper()
	return newRetellingWithKey(t, groups, newKey(t))
}

func newRetellingWithKey(t *testing.T, groups int, keyFile string) *retelling {
	t.Helper()
	r := &retelling{t: t, groups: groups, key: keyFile, want: newRecordCounts(t, groups), ids: map[string]string{}}
	text, err := os.ReadFile(r.key)
	if err != nil {
		t.Fatal(err)
	}
	key, err := wire.ParseKey(strings.TrimSpace(string(text)))
	if err != nil {
		t.Fatal(err)
	}
	if r.pseudonyms, err = wire.NewPseudonymiser(wire.Privacy{Key: key}); err != nil {
		t.Fatal(err)
	}
	r.decoder = wire.NewDecoder(r.pseudonyms, retailwire.Formats()...)
	if r.encoder, err = wire.NewEncoder(wire.EncoderConfig{Cluster: "dev", Topics: retail.DefaultTopics()}); err != nil {
		t.Fatal(err)
	}
	plan, err := retail.Plan()
	if err != nil {
		t.Fatal(err)
	}
	r.plan = storytest.NewSuite(plan, groups)
	if err := r.decoder.AddInputs(r.plan.Plan); err != nil {
		t.Fatal(err)
	}
	if r.story, err = operatortest.NewStory(r.plan); err != nil {
		t.Fatal(err)
	}
	r.story.Through, r.story.Emitted = r.through, r.emitted
	return r
}

// tell tells a story file in memory.
func (r *retelling) tell(path string) {
	r.t.Helper()
	datadriven.RunTest(r.t, path, func(t *testing.T, d *datadriven.TestData) string {
		if d.Cmd == "who" {
			var identifier string
			d.ScanArgs(t, "is", &identifier)
			typ, value, _ := strings.Cut(identifier, ":")
			known, read := r.ask(typ, value)
			r.said = append(r.said, said{at: r.story.Now(), topic: typ, value: value, known: known, read: read})
		} else {
			before := r.story.Now()
			if err := r.runDirective(d); err != nil {
				d.Fatalf(t, "%s: %v", d.Cmd, err)
			}
			if now := r.story.Now(); now > before {
				r.said = append(r.said, said{at: now})
			}
		}
		return d.Expected
	})
	r.end = r.story.Now()
}

// runDirective tells one directive in memory, and delivers all messages that follow from it.
func (r *retelling) runDirective(d *datadriven.TestData) error {
	r.story.Slow(r.pick != nil && d.Cmd != "clock" && d.Cmd != "repeat") // no message waits while time passes
	_, err := r.story.Tell(d)
	for hasMore := true; hasMore && err == nil; {
		_, hasMore, err = r.story.Deliver(r.pick)
	}
	return err
}

// through has an event go the way through JSON, and keeps that. What a story does not say
// of an event is left out: numbers too, if they make no sense as 0.
func (r *retelling) through(e *operators.Event) error {
	value := wire.MarshalEvent(e)
	var decoded operators.Event
	for _, unsaid := range [][]any{{nil, "", false}, {nil, "", false, 0.0, "0.00"}} {
		var fields any
		err := json.Unmarshal(value, &fields)
		if err != nil {
			return err
		}
		if value, err = json.Marshal(without(fields, unsaid)); err != nil {
			return err
		}
		if decoded = r.decoder.Unmarshal("", value); decoded.Reject == nil {
			break
		}
	}
	if decoded.Reject != nil {
		return fmt.Errorf("%s is rejected: %+v", value, decoded.Reject)
	}
	r.said = append(r.said, said{at: r.story.Now(), topic: r.plan.Plan.Input(e.Type).Topic, value: string(value)})
	e.Payload = decoded.Payload
	return nil
}

// without leaves out of objects what was not said.
func without(value any, unsaid []any) any {
	switch v := value.(type) {
	case map[string]any:
		for name, field := range v {
			if v[name] = without(field, unsaid); v[name] == nil || !isTree(v[name]) && slices.Contains(unsaid, v[name]) {
				delete(v, name)
			}
		}
		if len(v) == 0 {
			return nil
		}
	case []any:
		for i := range v {
			v[i] = without(v[i], unsaid)
		}
		if len(v) == 0 {
			return nil
		}
	}
	return value
}

func isTree(value any) bool {
	switch value.(type) {
	case map[string]any, []any:
		return true
	}
	return false
}

func (r *retelling) emitted(record *operators.Record) {
	value, err := r.encoder.Value(record)
	if err != nil {
		r.t.Fatal(err)
	}
	if text := r.essence(value); text != "" {
		r.want.add(text, value)
		r.ids[record.ID] = text
	}
}

// essence is of a record what does not depend on how long anything took.
func (r *retelling) essence(value []byte) string {
	var fields map[string]any
	if err := json.Unmarshal(value, &fields); err != nil {
		r.t.Fatal(err)
	}
	kind, _ := fields["type"].(string)
	only, known := r.plan.Print[kind]
	if !known || len(only) == 0 {
		return ""
	}
	kept := map[string]any{}
	for _, name := range only {
		name, _, _ = strings.Cut(name, ".")
		kept[name] = fields[name]
	}
	if until, ok := kept["valid_until"].(string); ok {
		kept["valid_until"], _, _ = strings.Cut(strings.TrimSuffix(until, "Z"), ".")
	}
	text, err := json.Marshal(kept)
	if err != nil {
		r.t.Fatal(err)
	}
	return kind + " of " + fmt.Sprint(fields["key"]) + " " + string(text)
}

// retell writes all that was said to Kafka, for three processes, and wants the same to
// come out of them.
func (r *retelling) retell() *fleet {
	t := r.t
	t.Helper()
	broker := startOwnKafka(t).address()
	f := startFleet(t, broker, r.key, fmt.Sprintf(", clock: replay, groups: %d", r.groups), nil)
	w := &teller{t: t, producer: producer(t, broker), to: inputs(t)}
	var switchedOn []string
	for _, s := range r.said {
		if s.topic == "" && s.value != "" { // a policy, which only the API takes
			f.nodes[0].Submit(s.value)
			switchedOn = []string{retail.DefaultTopics()[retail.TopicCredits], retail.DefaultTopics()[retail.TopicService]}
		}
	}
	heard := r.listen(broker, switchedOn...)
	r.said = slices.DeleteFunc(r.said, func(s said) bool { return s.known != nil && !r.asks })
	if r.kills == nil {
		r.kills = []int{len(r.said) / 2}
	}
	for i, s := range r.said {
		w.pass(s.at)
		now := s.at + state.Time(i)
		settle := func() {
			w.markAll(now)
			f.settle(w.flush())
			heard.toEnd()
		}
		if slices.Contains(r.kills, i) {
			w.markAll(now)
			records := w.flush()
			victim := f.leader()
			f.kill(victim)
			f.start(victim)
			f.settle(records)
		}
		if s.known != nil {
			settle()
			r.wantCustomer(f, s)
			continue
		}
		for id, text := range r.ids {
			if strings.Contains(s.value, id) { // an answer to something that has another id here
				settle()
				if heard.ids[text] == "" {
					heard.compareWith(r.want)
					t.Fatalf("an answer to what has not come: %s", text)
				}
				s.value = strings.ReplaceAll(s.value, id, heard.ids[text])
			}
		}
		if s.topic == "" {
			w.markAll(now)
			continue
		}
		w.write(s.topic, now, s.value)
	}
	w.pass(r.end)
	w.markAll(r.end + state.Time(len(r.said)))
	f.settle(w.flush())
	heard.toEnd()
	heard.compareWith(r.want)
	if letters := readLetters(t, broker); letters.count != 0 {
		t.Errorf("dead letters %v; want none", letters.codes)
	}
	f.sameDigests()
	t.Logf("%d events, %d records", len(r.said), len(r.want.counts))
	return f
}

// customerRead is what an agent sees of a customer beside [whois].
type customerRead struct {
	Cases    []string
	Timeline []struct{ Kind string }
}

// wantCustomer wants one read to give what it gave in memory.
func (r *retelling) wantCustomer(f *fleet, s said) {
	r.t.Helper()
	var got struct {
		whois
		customerRead
	}
	err := f.nodes[f.leader()].Get("/v1/customers/"+s.topic+"/"+s.value, &got)
	if want := fmt.Sprint(*s.known, s.read); err != nil || fmt.Sprint(got.whois, got.customerRead) != want {
		r.t.Errorf("%s %s = %v, %v; want %s", s.topic, s.value, got, err, want)
	}
}

// hearing is what came out of the processes.
type hearing struct {
	*tail
	*recordCounts
	ids map[string]string // by what they stand for
}

func (r *retelling) listen(broker string, more ...string) *hearing {
	r.t.Helper()
	h, names := &hearing{recordCounts: newRecordCounts(r.t, r.groups), ids: map[string]string{}}, retail.DefaultTopics()
	h.tail = newTail(r.t, broker, func(_ string, record *connectors.RawRecord) {
		if text := r.essence(record.Value); text != "" {
			h.ids[text] = h.add(text, record.Value)
		}
	}, append(more, names[retail.TopicAllocations], names[retail.TopicAlerts], names[retail.TopicCustomers])...)
	return h
}

// teller writes to a cluster on the replay clock, which hears all in the order in which it
// was said, however old it was then.
type teller struct {
	t        *testing.T
	producer *kafka.Producer
	to       replay.Target
	records  int64
	now      state.Time
}

// pass lets time pass. All partitions say so once an hour, as they would if anything
// happened in the world meanwhile: visits end by that.
func (w *teller) pass(to state.Time) {
	w.t.Helper()
	for w.now != 0 && w.now+state.Hour < to {
		w.now += state.Hour
		w.markAll(w.now)
	}
	w.now = to
}

func (w *teller) write(topic string, at state.Time, value string) {
	w.t.Helper()
	w.mark(topic, 0, at)
	w.record(topic, 0, value)
}

// mark says that nothing before a time follows in a partition, but for what is old.
func (w *teller) mark(topic string, partition int32, at state.Time) {
	w.t.Helper()
	w.record(topic, partition, fmt.Sprintf(`{"type":"replay.mark","time":%q}`, at))
}

func (w *teller) markAll(at state.Time) {
	w.t.Helper()
	for topic, partitions := range w.to.Partitions {
		for p := range partitions {
			w.mark(topic, p, at)
		}
	}
}

func (w *teller) record(topic string, partition int32, value string) {
	w.t.Helper()
	w.records++
	r := connectors.OutRecord{Topic: w.to.Topics[topic], Key: []byte("story"), Value: []byte(value)}
	if err := w.producer.Produce(w.t.Context(), r, partition); err != nil {
		w.t.Fatal(err)
	}
}

// flush returns how many records there are.
func (w *teller) flush() int64 {
	w.t.Helper()
	if err := w.producer.Flush(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
	return w.records
}
