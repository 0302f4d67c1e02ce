package acceptance

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/internal/testing/process"
)

// fadingFields change within the day by which a node on the wall clock sets log time ahead.
var fadingFields = []string{"acceptance", "value", "next", "presence", "timeline", "stages", "visits", "shadow"}

// checkAnswers asks what was asked of the release.
func (s *stored) checkAnswers(t *testing.T, n *process.Node) {
	t.Helper()
	var want map[string]any
	readJSON(t, s.pathOf(".json"), &want)
	if s.clock == "wall" {
		deleteFields(want, fadingFields)
	}
	for _, fault := range compareAnswers(t, n, want) {
		t.Error(fault)
	}
}

// deleteFields deletes fields at any depth.
func deleteFields(value any, names []string) {
	switch v := value.(type) {
	case map[string]any:
		maps.DeleteFunc(v, func(name string, _ any) bool { return slices.Contains(names, name) })
		for _, field := range v {
			deleteFields(field, names)
		}
	case []any:
		for _, item := range v {
			deleteFields(item, names)
		}
	}
}

// compareAnswers lists what a node's answers lack of those wanted, which are by path. A
// refusal is compared by its status and code.
func compareAnswers(t *testing.T, n *process.Node, want map[string]any) (faults []string) {
	t.Helper()
	if len(want) == 0 {
		t.Fatal("no answers are stored")
	}
	for _, path := range slices.Sorted(maps.Keys(want)) {
		resp, err := http.Get("http://" + n.HTTP + "/v1/" + path)
		if err != nil {
			t.Fatal(err)
		}
		var got map[string]any
		if err := errors.Join(json.NewDecoder(resp.Body).Decode(&got), resp.Body.Close()); err != nil {
			t.Fatalf("GET %s: %v", path, err)
		}
		if resp.StatusCode != http.StatusOK {
			got = map[string]any{"status": float64(resp.StatusCode), "code": got["code"]}
		}
		faults = append(faults, lacks(want[path], got, path)...)
	}
	return faults
}

// checkSequel lets the story go on, and wants the records and answers that the release gave.
func (s *stored) checkSequel(t *testing.T, n *process.Node, broker, madeOf string) {
	t.Helper()
	var sequels map[string]struct{ Records, Answers map[string]any }
	readJSON(t, s.pathOf(".sequel.json"), &sequels)
	records, answers := sequels[madeOf].Records, sequels["directory"].Answers
	maps.Copy(answers, sequels[madeOf].Answers)

	feed := followFeed(t, n)
	defer feed.stop()
	if s.clock == "wall" {
		produceAtStoryTime(t, broker, s.pathOf(".sequel.jsonl"))
	} else {
		mustRun(t, 0, "replay", "events", s.pathOf(".sequel.jsonl"), "--addr", n.HTTP, "--kafka", broker)
	}
	var faults []string
	defer func() {
		for _, fault := range faults {
			t.Error(fault)
		}
	}()
	compare := func() bool {
		faults = append(compareAnswers(t, n, answers), s.compareRecords(records, feed.copyRecords())...)
		return len(faults) == 0
	}
	process.WaitUntil(t, process.Timeout, "the records and answers of the sequel", compare)
	settle(t, &process.Dev{Node: n}, 0)
	compare() // and nothing more has followed
}

// compareRecords lists what is missing, and records that the release did not write although
// it wrote others of their type, or that would be a decision.
func (s *stored) compareRecords(want, got map[string]any) (faults []string) {
	types := []string{"message.dead_lettered", "allocation.failed", "allocation.released"}
	if s.clock == "replay" { // on the wall clock, the day that passes brings proposals
		types = append(types, "transfer.suggested", "price.suggested")
	}
	for name := range want {
		types = append(types, strings.Fields(name)[0])
	}
	for name := range got {
		if want[name] == nil && slices.Contains(types, strings.Fields(name)[0]) {
			faults = append(faults, "record."+name+" is new")
		}
	}
	return append(faults, lacks(want, got, "record")...)
}

// produceAtStoryTime writes a file's events to one partition, so in order. They get the time
// of the first as their timestamp, which confirms no later clock.
func produceAtStoryTime(t *testing.T, broker, path string) {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var first struct{ Time time.Time }
	if err := json.NewDecoder(bytes.NewReader(text)).Decode(&first); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	client, err := kgo.NewClient(kgo.SeedBrokers(broker), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	var records []*kgo.Record
	for line := range bytes.Lines(text) {
		records = append(records, &kgo.Record{Topic: "retail.rfid", Value: bytes.TrimSpace(line), Timestamp: first.Time})
	}
	if err := client.ProduceSync(t.Context(), records...).FirstErr(); err != nil {
		t.Fatal(err)
	}
}

// feedReader collects the records of a node's live feed.
type feedReader struct {
	stop    func()
	mu      sync.Mutex     // guards records
	records map[string]any // by type, key and number
}

func followFeed(t *testing.T, n *process.Node) *feedReader {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	t.Cleanup(cancel)
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+n.HTTP+"/v1/live", nil)
	if err != nil {
		t.Fatal(err)
	}
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	var reading sync.WaitGroup
	f := &feedReader{records: map[string]any{}, stop: func() { cancel(); reading.Wait() }}
	reading.Go(func() {
		defer resp.Body.Close() // only read
		if err := f.readRecords(bufio.NewReader(resp.Body)); ctx.Err() == nil {
			t.Errorf("live feed (%s): %v", resp.Status, err)
		}
	})
	return f
}

func (f *feedReader) readRecords(lines *bufio.Reader) error {
	for {
		line, err := lines.ReadBytes('\n')
		if err != nil {
			return err
		}
		if data, ok := bytes.CutPrefix(line, []byte("data:")); ok {
			var r map[string]any
			if err := json.Unmarshal(data, &r); err != nil {
				return err
			}
			f.mu.Lock()
			f.records[fmt.Sprintf("%v %v %v", r["type"], r["key"], r["number"])] = r
			f.mu.Unlock()
		}
	}
}

func (f *feedReader) copyRecords() map[string]any {
	f.mu.Lock()
	defer f.mu.Unlock()
	return maps.Clone(f.records)
}
