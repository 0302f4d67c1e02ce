package acceptance

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"anabranch.dev/connectors"
	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/topology/retail"
)

// Each file of testdata/orders is told to a process through Kafka, and must come out the same with one
// group and with two. Its steps are:
//
//	produce [after=48h]                          the input is JSON events, each of which may span lines
//	GET|POST|PUT path=P [show=(a,b.c)] [key=K]   a request, with the input as its body; it prints the answer
//
// Each prints the new decisions, alerts and dead letters. An event gets an id, a source and a time unless it has them.
// The clock begins on Tuesday, 10 March 2026, at 08:00 UTC, and each event takes a minute. Values that are zero are not printed.
func TestOrdersThroughKafka(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.Full) // starts a process for each story
	for _, groups := range []string{"1", "2"} {
		t.Run(groups+" groups", func(t *testing.T) {
			datadriven.Walk(t, "testdata/orders", func(t *testing.T, path string) {
				s := &shopDay{t: t, now: time.Date(2026, 3, 10, 8, 0, 0, 0, time.UTC),
					dev: process.StartDev(t, "--no-sample", "--quiet", "--clock", "replay", "--durability", "memory", "--kafka-port", "0", "--groups", groups)}
				defer s.dev.Kill()
				names := retail.DefaultTopics()
				s.topics = newTail(t, s.dev.Kafka, s.takeRecord, names[retail.TopicAllocations], names[retail.TopicAlerts], names[retail.TopicDeadLetters])
				datadriven.RunTest(t, path, s.runStep)
			})
		})
	}
}

// shopDay is a cluster that a file of testdata/orders is told to.
type shopDay struct {
	t       *testing.T
	dev     *process.Dev
	now     time.Time
	events  int
	topics  *tail
	records map[string][]string // not printed yet, by topic and key
}

func (s *shopDay) runStep(t *testing.T, d *datadriven.TestData) (out string) {
	switch d.Cmd {
	case "produce":
		var after time.Duration
		d.MaybeScanArgs(t, "after", &after)
		s.now = s.now.Add(after)
		s.produceEvents(d.Input)
	case http.MethodGet, http.MethodPost, http.MethodPut:
		out = s.callAPI(t, d)
		var watch settled.Watch
		process.WaitUntil(t, process.Timeout, "the records", func() bool { return new(s.dev.Status()).IsSettled(&watch, 0) })
	default:
		d.Fatalf(t, "unknown step %s", d.Cmd)
	}
	s.records = map[string][]string{}
	s.topics.toEnd()
	for _, key := range slices.Sorted(maps.Keys(s.records)) {
		out += strings.Join(s.records[key], "")
	}
	return out
}

// readEvents completes the events of a step.
func (s *shopDay) readEvents(input string) (lines string) {
	decoder := json.NewDecoder(strings.NewReader(input))
	decoder.UseNumber()
	for decoder.More() {
		s.events, s.now = s.events+1, s.now.Add(time.Minute)
		e := map[string]any{"id": fmt.Sprint("e", s.events), "source": "shop", "time": s.now}
		if err := decoder.Decode(&e); err != nil {
			s.t.Fatalf("%s: %v", input, err)
		}
		line, err := json.Marshal(e)
		if err != nil {
			s.t.Fatal(err)
		}
		lines += string(line) + "\n"
	}
	return lines
}

func (s *shopDay) produceEvents(input string) {
	file := filepath.Join(s.t.TempDir(), "events.jsonl")
	if err := os.WriteFile(file, []byte(s.readEvents(input)), 0o600); err != nil {
		s.t.Fatal(err)
	}
	if code, out := s.dev.RunCommand("replay", "events", file, "--open-end", "--resend"); code != 0 {
		s.t.Fatalf("replay: exit code %d\n%s", code, out)
	}
}

func (s *shopDay) callAPI(t *testing.T, d *datadriven.TestData) string {
	var path, key string
	d.ScanArgs(t, "path", &path)
	request, err := http.NewRequestWithContext(t.Context(), d.Cmd, "http://"+s.dev.HTTP+path, strings.NewReader(s.readEvents(d.Input)))
	if err != nil {
		t.Fatal(err)
	}
	request.Header.Set("Content-Type", "application/json")
	if d.MaybeScanArgs(t, "key", &key) {
		request.Header.Set("Idempotency-Key", key)
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	defer response.Body.Close()
	show, _ := d.Arg("show")
	if response.StatusCode != http.StatusOK {
		show.Vals = []string{"code", "detail"}
	}
	return fmt.Sprintf("%d %s\n", response.StatusCode, s.printJSON(response.Body, show.Vals))
}

func (s *shopDay) takeRecord(topic string, r *connectors.RawRecord) {
	if bytes.Contains(r.Value, []byte(`"outlook":{`)) { // a proposal, whose moment depends on the groups' clocks
		return
	}
	var show []string
	key := topic + string(r.Key)
	if topic == retail.DefaultTopics()[retail.TopicDeadLetters] {
		show = []string{"type", "reason", "failed", "fields.field", "fields.hint", "fields.detail"}
	}
	line := s.printJSON(bytes.NewReader(r.Value), show) + "\n"
	if show != nil { // their keys and order differ between runs
		key = topic + line
	}
	s.records[key] = append(s.records[key], line)
}

// unprinted are the fields that differ between runs, or say nothing about these stories.
var unprinted = []string{"id", "source", "time", "key", "number", "cause", "origin", "policy", "candidates", "cost.terms"}

// printJSON writes the values of a document that are not zero: those that show names, or else most.
func (s *shopDay) printJSON(document io.Reader, show []string) string {
	decoder := json.NewDecoder(document)
	decoder.UseNumber()
	readToken := func() json.Token {
		token, err := decoder.Token()
		if err != nil {
			s.t.Fatal(err)
		}
		return token
	}
	var printValue func(path string) string
	printValue = func(path string) string {
		token := readToken()
		if token != json.Delim('{') && token != json.Delim('[') {
			isWithin := func(field string) bool { return strings.HasPrefix(path, "."+field+".") }
			text := fmt.Sprint(token)
			if slices.Contains([]string{"0", "0.00", "false", "<nil>"}, text) || show != nil && !slices.ContainsFunc(show, isWithin) ||
				show == nil && slices.ContainsFunc(unprinted, isWithin) {
				return ""
			}
			if strings.Contains(text, " ") {
				return strconv.Quote(text)
			}
			return text
		}
		var parts []string
		for decoder.More() {
			name, inner := "", path
			if token == json.Delim('{') {
				name = readToken().(string)
				name, inner = name+"=", path+name+"."
			}
			if text := printValue(inner); text != "" {
				parts = append(parts, name+text)
			}
		}
		switch readToken(); {
		case token == json.Delim('['):
			return strings.Join(parts, ",")
		case len(parts) == 0 || path == ".":
			return strings.Join(parts, " ")
		}
		return "(" + strings.Join(parts, " ") + ")"
	}
	return printValue(".")
}
