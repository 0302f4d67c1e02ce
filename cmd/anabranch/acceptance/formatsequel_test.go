package acceptance

import (
	"bufio"
	"bytes"
	"compress/gzip"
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

	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/process"
)

// fadingFields change within the day by which a node on the wall clock sets log time ahead.
var fadingFields = []string{"acceptance", "value", "next", "presence", "timeline", "stages", "visits", "shadow"}

// fadingSinceFormat3 are further such fields, which the earlier releases did not have.
var fadingSinceFormat3 = []string{"hours", "purchase_chance"}

// sequelTimeFields tell when the sequel was applied, which on the wall clock differs from run to run.
var sequelTimeFields = []string{"id", "time", "expires", "changed", "recordTime", "log_time", "cost", "plans", "shipped_at", "deliveries"}

// sequelTimeSinceFormat4 are further such fields.
var sequelTimeSinceFormat4 = []string{"booked", "deadlines", "collect_by", "until"}

// readResponses decodes a file of responses, which is compressed from format 4 on.
func (s *stored) readResponses(t *testing.T, suffix string, into any) {
	t.Helper()
	if s.format < 4 {
		readJSON(t, s.pathOf(suffix), into)
		return
	}
	f, err := os.Open(s.pathOf(suffix + ".gz"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close() // only read
	z, err := gzip.NewReader(f)
	if err == nil {
		err = json.NewDecoder(z).Decode(into)
	}
	if err != nil {
		t.Fatalf("%s: %v", f.Name(), err)
	}
}

// checkAnswers asks what was asked of the release.
func (s *stored) checkAnswers(t *testing.T, n *process.Node) {
	t.Helper()
	for _, fault := range s.compareAnswers(t, n, s.readAnswers(t)) {
		t.Error(fault)
	}
}

// readAnswers returns the release's answers by path, without what the wall clock has changed since.
func (s *stored) readAnswers(t *testing.T) (answers map[string]any) {
	t.Helper()
	s.readResponses(t, ".json", &answers)
	s.deleteReportLimits(answers)
	if s.clock == "wall" {
		deleteFields(answers, fadingFields)
		if s.format >= 3 {
			deleteFields(answers, fadingSinceFormat3)
		}
	}
	return answers
}

// readSequel returns the records that follow from the sequel, and the answers after it.
func (s *stored) readSequel(t *testing.T, madeOf string) (records, answers map[string]any) {
	t.Helper()
	var sequels map[string]struct{ Records, Answers map[string]any }
	s.readResponses(t, ".sequel.json", &sequels)
	answers = map[string]any{}
	if s.format >= 3 { // its files have only the answers that change
		answers = s.readAnswers(t)
		if s.clock == "wall" {
			deleteFields(answers, sequelTimeFields)
		}
	}
	maps.Copy(answers, sequels["directory"].Answers)
	maps.Copy(answers, sequels[madeOf].Answers)
	s.deleteReportLimits(answers)
	if s.format >= 4 { // the sequel raises this count, but its files leave the count out
		deleteFields(answers["policies/allocation"], []string{"compared"})
	}
	records = sequels[madeOf].Records
	if s.format >= 4 && s.clock == "wall" {
		deleteFields([]any{records, answers}, sequelTimeSinceFormat4)
	}
	return records, answers
}

// deleteReportLimits allows for one more limit in the reports of a cluster that had one group: what is under way between groups.
func (s *stored) deleteReportLimits(answers map[string]any) {
	for path, answer := range answers {
		if s.isSplit && strings.HasPrefix(path, "reports/") {
			deleteFields(answer, []string{"limits"})
		}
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
func (s *stored) compareAnswers(t *testing.T, n *process.Node, want map[string]any) (faults []string) {
	t.Helper()
	if len(want) == 0 {
		t.Fatal("no answers are stored")
	}
	for _, path := range slices.Sorted(maps.Keys(want)) {
		got := fetchAnswer(t, n, path)
		maskUnstoredWording(path, want[path])
		maskUnstoredWording(path, got)
		faults = append(faults, s.listDifferences(want[path], got, path)...)
	}
	return faults
}

// fetchAnswer asks for a path below /v1, and waits for a report or a list index that is still being computed.
func fetchAnswer(t *testing.T, n *process.Node, path string) (answer map[string]any) {
	t.Helper()
	request, err := http.NewRequestWithContext(t.Context(), http.MethodGet, "http://"+n.HTTP+"/v1/"+path, nil)
	if err != nil {
		t.Fatal(err)
	}
	process.WaitUntil(t, process.Timeout, "the answer to "+path, func() bool {
		var status int
		if status, answer = sendForJSON(t, request); status == http.StatusAccepted {
			query := request.URL.Query()
			query.Set("run", fmt.Sprint(answer["run"]))
			request.URL.RawQuery = query.Encode()
			return false
		}
		if status == http.StatusServiceUnavailable {
			t.Logf("%s is unavailable: %v", path, answer["detail"])
			return false
		}
		if status != http.StatusOK {
			answer = map[string]any{"status": float64(status), "code": answer["code"]}
		}
		return true
	})
	return answer
}

func sendForJSON(t *testing.T, request *http.Request) (status int, answer map[string]any) {
	t.Helper()
	resp, err := http.DefaultClient.Do(request)
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(json.NewDecoder(resp.Body).Decode(&answer), resp.Body.Close()); err != nil {
		t.Fatalf("%s %s: %v", request.Method, request.URL, err)
	}
	return resp.StatusCode, answer
}

// checkSequel lets the story go on, and wants the records and answers that the release gave.
func (s *stored) checkSequel(t *testing.T, n *process.Node, broker, madeOf string) {
	t.Helper()
	records, answers := s.readSequel(t, madeOf)
	feed := followFeed(t, n)
	defer feed.stop()
	added := s.produceToAddedTopics(t, broker) // first, because the replay clock waits for their marks
	if s.clock == "wall" {
		produceAtStoryTime(t, broker, "retail.rfid", s.pathOf(".sequel.jsonl"))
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
		faults = append(s.compareAnswers(t, n, answers), s.compareRecords(records, feed.copyRecords())...)
		return len(faults) == 0
	}
	process.WaitUntil(t, process.Timeout, "the records and answers of the sequel", compare)
	settleSequel(t, n, added)
	compare() // and nothing more has followed
}

// settleSequel waits until all is applied and delivered, apart from the last record of each added topic.
// That is a mark a day ahead, which the replay clock never reaches.
func settleSequel(t *testing.T, n *process.Node, added []string) {
	t.Helper()
	var watch settled.Watch
	process.WaitUntil(t, process.Timeout, "the sequel applied and delivered", func() bool {
		status := n.Status()
		for i, input := range status.Inputs {
			if slices.ContainsFunc(added, func(topic string) bool { return strings.HasSuffix(input.Topic, topic) }) {
				status.Inputs[i].End--
			}
		}
		return status.IsSettled(&watch, 0)
	})
}

// compareRecords lists what is missing, and records that the release did not write although
// it wrote others of their type, or that would be a decision.
func (s *stored) compareRecords(want, got map[string]any) (faults []string) {
	types := []string{"message.dead_lettered", "allocation.failed", "allocation.released"}
	if s.clock == "replay" { // on the wall clock, the day that passes brings proposals
		types = append(types, "transfer.suggested", "price.suggested")
		if s.format >= 3 {
			types = append(types, "worklist.suggested")
		}
		if s.format >= 4 {
			types = append(types, "action.offered")
		}
	}
	for name := range want {
		types = append(types, strings.Fields(name)[0])
	}
	for name := range got {
		if want[name] == nil && slices.Contains(types, strings.Fields(name)[0]) {
			faults = append(faults, "record."+name+" is new")
		}
	}
	return append(faults, s.listDifferences(want, got, "record")...)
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
