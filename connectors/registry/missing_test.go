package registry_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"anabranch.dev/connectors/registry"
)

// routes answers by path and query, then by path, then by "". An answer that is a number is that error code.
type routes map[string]string

func (rs routes) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body := rs[""]
	for _, key := range []string{r.URL.Path, r.URL.Path + "?" + r.URL.Query().Get("subject")} {
		if rs[key] != "" {
			body = rs[key]
		}
	}
	var status int
	if _, err := fmt.Sscanf(body, "%3d", &status); err == nil {
		http.Error(w, `{"error_code":`+body+`}`, status)
		return
	}
	fmt.Fprint(w, body)
}

func newWithLogin(t *testing.T, maxLag time.Duration, h http.HandlerFunc) *registry.Registry {
	token := filepath.Join(t.TempDir(), "token")
	if err := os.WriteFile(token, []byte("t"), 0o600); err != nil {
		t.Fatal(err)
	}
	r, err := registry.New(registry.Config{URLs: []string{serve(t, h)}, TokenFile: token, MaxLag: maxLag})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

// readOutcome returns a record's JSON, or what else becomes of it.
func readOutcome(t *testing.T, r *registry.Registry, f registry.Frame) string {
	if err := r.FetchSchema(t.Context(), f); err != nil {
		return "waits: " + err.Error()
	}
	got, _, err := r.AppendJSON(nil, f)
	if errors.Is(err, registry.ErrSchemaUnknown) {
		return "unknown: " + err.Error()
	} else if err != nil {
		return "refused: " + err.Error()
	}
	return string(got)
}

func TestUnknownIDIsToldFromAMissingRight(t *testing.T) {
	const latest, unknown, noRight = "/subjects/t-value/versions/latest", "unknown: ", "may not read the subject t-value"
	for name, c := range map[string]struct {
		answers routes
		want    string
	}{
		"403 with the right":                 {routes{"": "403", latest: intAnswer}, unknown},
		"403 with the right, and no subject": {routes{"": "403", latest: "40401", "/subjects": `["a"]`}, unknown},
		"403 while another id is served":     {routes{"": "403", "/schemas/ids/1": intAnswer}, unknown},
		"403 for everything":                 {routes{"": "403"}, noRight},
		"403 from a failing server":          {routes{"": "403", latest: "500"}, "access denied"},
		"404 with the right":                 {routes{"": "40403", latest: intAnswer}, unknown},
		"404 without the right":              {routes{"": "40403", latest: "403"}, noRight},
		"404 from a failing server":          {routes{"": "40403", latest: "503"}, "waits: "},
		"404 and all subjects hidden":        {routes{"": "40403", latest: "40401", "/subjects": `[]`}, noRight},
		"404 while another id is served":     {routes{"": "40403", latest: "403", "/schemas/ids/1": intAnswer}, unknown},
		"404 with rights to records' names":  {routes{"": "40403", latest: "403", "/subjects": `["shop.Order","t-key"]`}, unknown},
		"403 with rights to records' names":  {routes{"": "403", "/subjects": `["shop.Order"]`}, unknown},
		"404 with rights to another topic":   {routes{"": "40403", latest: "403", "/subjects": `["common.proto","u-value"]`}, noRight},
		"id under another subject":           {routes{"": "40403", "/schemas/ids/2?": intAnswer}, "7"},
		"id under another permitted subject": {routes{"": "403", "/schemas/ids/2?": intAnswer}, "7"},
		"id only in another context":         {routes{"": "40403", "/schemas/ids/2?": intAnswer, latest: `{"subject":":.wms:t-value","schema":"x"}`}, unknown},
		"right only in another context":      {routes{"": "403", "/schemas/ids/2?": intAnswer, "/contexts": `[".",".wms"]`}, noRight},
	} {
		r := newWithLogin(t, time.Nanosecond, c.answers.ServeHTTP)
		readOutcome(t, r, frame(1, "\x0e"))
		if got := readOutcome(t, r, frame(2, "\x0e")); got != c.want && (c.want == "7" || !strings.Contains(got, c.want)) {
			t.Errorf("%s: got %s; want %s", name, got, c.want)
		}
	}
}

func TestLoginThatIsRevokedMakesNoDeadLetters(t *testing.T) {
	var isRevoked atomic.Bool
	r := newWithLogin(t, time.Nanosecond, func(w http.ResponseWriter, r *http.Request) {
		routes{"": map[bool]string{false: intAnswer, true: "403"}[isRevoked.Load()]}.ServeHTTP(w, r)
	})
	mustFetch(t, r, 1)
	isRevoked.Store(true)
	if got := readOutcome(t, r, frame(2, "\x0e")); !strings.HasPrefix(got, "waits") {
		t.Errorf("got %s; want the record to wait", got)
	}
}

func TestReplicaGetsTimeToLearnOfASchema(t *testing.T) {
	for _, c := range [][2]string{{"/schemas/ids/1", "40403"}, {"/schemas/ids/1", "403"}, {"/subjects/a/versions/1", "40402"}} {
		var requests atomic.Int32
		r := newWithLogin(t, time.Hour, func(w http.ResponseWriter, r *http.Request) {
			answers := routes{"": intAnswer, "/schemas/ids/1": `{"schema":"\"int\"","references":[{"name":"a","subject":"a","version":1}]}`}
			if r.URL.Path == c[0] && requests.Add(1) <= 2 {
				answers[c[0]] = c[1]
			}
			answers.ServeHTTP(w, r)
		})
		if got := readOutcome(t, r, frame(1, "\x0e")); got != "7" {
			t.Errorf("after %s twice for %s: got %s; want 7", c[1], c[0], got)
		}
	}
}

func TestWaitOutlastsACallersDeadline(t *testing.T) {
	const deadline = 50 * time.Millisecond
	fetchBriefly := func(r *registry.Registry) error {
		ctx, cancel := context.WithTimeout(t.Context(), deadline)
		defer cancel()
		return r.FetchSchema(ctx, frame(1, ""))
	}
	r := newWithLogin(t, time.Hour, routes{"": "40403"}.ServeHTTP)
	if err := fetchBriefly(r); err == nil || r.HasSchema(frame(1, "")) {
		t.Errorf("FetchSchema = %v; want an error, and no verdict", err)
	}
	r = newWithLogin(t, 4*deadline, routes{"": "40403"}.ServeHTTP)
	for calls := 1; fetchBriefly(r) != nil; calls++ {
		if calls == 200 {
			t.Fatalf("no verdict after %d calls; want their waits to add up", calls)
		}
	}
}

func TestOtherSubjectNameWaitsOnlyIfThereMayBeContexts(t *testing.T) {
	const own = `"h"`
	for contexts, want := range map[string]string{`["."]`: "7", "404": "7", `[".",".wms"]`: own, `[".wms"]`: own, "403": own} {
		var requests atomic.Int32
		r := newWithLogin(t, time.Hour, func(w http.ResponseWriter, r *http.Request) {
			answers := routes{"": "40403", "/contexts": contexts, "/schemas/ids/1?": intAnswer}
			if r.URL.Query().Has("subject") && requests.Add(1) > 1 { // the replica has learnt of the subject's own schema
				answers[""] = `{"schema":"{\"type\":\"enum\",\"name\":\"E\",\"symbols\":[\"a\",\"b\",\"c\",\"d\",\"e\",\"f\",\"g\",\"h\"]}"}`
			}
			answers.ServeHTTP(w, r)
		})
		if got := readOutcome(t, r, frame(1, "\x0e")); got != want {
			t.Errorf("with the contexts %s: got %s; want %s", contexts, got, want)
		}
	}
}

func TestWrongIDsShareOneWait(t *testing.T) {
	var requests atomic.Int32
	r := newWithLogin(t, time.Millisecond, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Query().Has("subject") {
			requests.Add(1)
		}
		routes{"": "40403"}.ServeHTTP(w, r)
	})
	mustFetch(t, r, 100)
	requests.Store(0)
	for id := range uint32(20) {
		mustFetch(t, r, id)
	}
	if n := requests.Swap(0); n != 20 {
		t.Errorf("20 more ids were asked for %d times; want once each", n)
	}
	_, other := registry.NewSubjects("other")
	readOutcome(t, r, other.FindFrame([]byte("\x00\x00\x00\x00\x01"), nil))
	if n := requests.Load(); n < 2 {
		t.Errorf("an id of another topic was asked for %d times; want a wait of its own", n)
	}
}
