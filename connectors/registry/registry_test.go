package registry_test

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"anabranch.dev/connectors/registry"
)

const (
	unknownAnswer = `{"error_code":40403,"message":"Schema not found"}`
	intAnswer     = `{"schema":"\"int\""}`
)

func frame(id uint32, body string) registry.Frame {
	_, values := registry.NewSubjects("t")
	return values.FindFrame(append(binary.BigEndian.AppendUint32([]byte{0}, id), body...), nil)
}

func serve(t testing.TB, h http.HandlerFunc) string {
	s := httptest.NewServer(h)
	t.Cleanup(s.Close)
	return s.URL
}

func answer(status int, body string) http.HandlerFunc {
	return func(w http.ResponseWriter, _ *http.Request) { http.Error(w, body, status) }
}

func newRegistry(t testing.TB, urls ...string) *registry.Registry {
	r, err := registry.New(registry.Config{URLs: urls, MaxLag: time.Nanosecond})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func mustFetch(t testing.TB, r *registry.Registry, id uint32) {
	t.Helper()
	if err := r.FetchSchema(t.Context(), frame(id, "")); err != nil || !r.HasSchema(frame(id, "")) {
		t.Fatalf("FetchSchema(%d) = %v; want nil, and HasSchema afterwards", id, err)
	}
}

// fetchSchema returns a client that has fetched a schema as id 1.
func fetchSchema(t testing.TB, root sr.Schema) *registry.Registry {
	r := newRegistry(t, serve(t, func(w http.ResponseWriter, r *http.Request) {
		s, ok := root, r.URL.Path == "/schemas/ids/1"
		if !ok {
			s, ok = subjects[strings.TrimSuffix(strings.TrimPrefix(r.URL.Path, "/subjects/"), "/versions/1")]
		}
		if !ok {
			http.Error(w, `{"error_code":40401}`, http.StatusNotFound)
		} else if err := json.NewEncoder(w).Encode(s); err != nil {
			t.Error(err)
		}
	}))
	mustFetch(t, r, 1)
	return r
}

func TestRecordsWaitUnlessARegistryAnswers(t *testing.T) {
	good := serve(t, answer(200, intAnswer))
	for name, h := range map[string]http.HandlerFunc{
		"login":      answer(401, unknownAnswer),
		"failure":    answer(500, `{"error_code":50001}`),
		"proxy":      answer(404, `<html>`),
		"wrong path": answer(404, `{"error_code":404}`),
		"web page":   answer(200, `<html>`),
		"other API":  answer(200, `{}`),
		"hang-up":    func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"redirect":   http.RedirectHandler(good, http.StatusFound).ServeHTTP,
	} {
		bad := serve(t, h)
		r := newRegistry(t, bad)
		if err := r.FetchSchema(t.Context(), frame(1, "")); err == nil || r.HasSchema(frame(1, "")) {
			t.Errorf("%s: FetchSchema = %v; want an error, and no schema", name, err)
		}
		mustFetch(t, r, 1<<31) // no registry has such an id
		mustFetch(t, newRegistry(t, bad, good), 1)
	}
}

func TestOneGoodURLIsEnough(t *testing.T) {
	hanging := serve(t, func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() })
	r := newRegistry(t, hanging, serve(t, answer(404, unknownAnswer)), serve(t, answer(200, intAnswer)))
	mustFetch(t, r, 1)
	if got, _, err := r.AppendJSON(nil, frame(1, "\x02")); string(got) != "1" {
		t.Errorf("AppendJSON = %s, %v; want 1", got, err)
	}
}

func TestUnknownIDIsAskedForAgain(t *testing.T) {
	var requests atomic.Int32 // since it has the schema
	var hasSchema atomic.Bool
	r := newRegistry(t, serve(t, func(w http.ResponseWriter, r *http.Request) {
		if hasSchema.Load() && requests.Add(1) == 1 {
			fmt.Fprint(w, intAnswer)
		} else {
			http.Error(w, unknownAnswer, http.StatusNotFound)
		}
	}))
	for i, want := range []error{registry.ErrSchemaUnknown, nil, nil} {
		mustFetch(t, r, 1)
		hasSchema.Store(true)
		if _, _, err := r.AppendJSON(nil, frame(1, "\x02")); !errors.Is(err, want) || requests.Load() > 1 {
			t.Errorf("AppendJSON after fetch %d = %v, with %d requests; want %v", i+1, err, requests.Load(), want)
		}
	}
}

func TestSchemaUnderWayHoldsUpOnlyItsCallers(t *testing.T) {
	var requests atomic.Int32
	asked := make(chan struct{})
	r := newRegistry(t, serve(t, func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/schemas/ids/1" && requests.Add(1) == 1 {
			close(asked)
			<-r.Context().Done()
			return
		}
		fmt.Fprint(w, intAnswer)
	}))
	first, leave := context.WithCancel(t.Context())
	defer leave()
	var callers sync.WaitGroup
	callers.Go(func() {
		if err := r.FetchSchema(first, frame(1, "")); !errors.Is(err, context.Canceled) {
			t.Errorf("FetchSchema of the caller that leaves = %v; want it canceled", err)
		}
	})
	<-asked
	for range 8 {
		callers.Go(func() {
			if err := r.FetchSchema(t.Context(), frame(1, "")); err != nil {
				t.Errorf("FetchSchema of a caller that stays = %v; want nil", err)
			}
		})
	}
	mustFetch(t, r, 2)
	leave()
	callers.Wait()
	if n := requests.Load(); n != 2 {
		t.Errorf("the schema was asked for %d times; want once for the caller that left, and once for all others", n)
	}
}

func TestEachAttemptGetsFurther(t *testing.T) {
	var requests atomic.Int32
	r := newRegistry(t, serve(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Path == "/schemas/ids/1/versions":
			fmt.Fprint(w, `[]`)
		case requests.Add(1)%3 == 0: // an attempt gets the schema and one reference
			w.WriteHeader(http.StatusGatewayTimeout)
		case r.URL.Path == "/schemas/ids/1":
			fmt.Fprint(w, `{"schema":"\"int\"","references":[{"name":"a","subject":"a","version":1},{"name":"b","subject":"b","version":1}]}`)
		default:
			fmt.Fprint(w, intAnswer)
		}
	}))
	if r.FetchSchema(t.Context(), frame(1, "")) == nil {
		t.Fatal("the first attempt succeeded")
	}
	mustFetch(t, r, 1)
}

func TestCacheKeepsTheSchemasInUse(t *testing.T) {
	r := newRegistry(t, serve(t, answer(200, `{"schemaType":"JSON","schema":"{}`+strings.Repeat(" ", 1<<20)+`"}`)))
	for id := range uint32(17) {
		mustFetch(t, r, id)
		if !r.HasSchema(frame(0, "")) {
			t.Fatalf("schema %d has displaced one that is in use", id)
		}
	}
	if r.HasSchema(frame(1, "")) {
		t.Error("17 MiB of schemas are cached")
	}
}

func TestLoginsAreReadAgain(t *testing.T) {
	s := httptest.NewTLSServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if user, password, _ := r.BasicAuth(); user+":"+password != "shop:new" && r.Header.Get("Authorization") != "Bearer new" {
			w.WriteHeader(http.StatusUnauthorized)
		}
		fmt.Fprint(w, intAnswer)
	}))
	defer s.Close()
	ca, secret := filepath.Join(t.TempDir(), "ca"), filepath.Join(t.TempDir(), "secret")
	write := func(file string, text []byte) {
		if err := os.WriteFile(file, text, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(ca, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}))
	for _, cfg := range []registry.Config{{User: "shop", PasswordFile: secret}, {TokenFile: secret}} {
		cfg.URLs, cfg.CAFile = []string{s.URL}, ca
		write(secret, []byte("old\n"))
		r, err := registry.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		if err := r.FetchSchema(t.Context(), frame(1, "")); !strings.Contains(fmt.Sprint(err), "access denied") {
			t.Errorf("FetchSchema with the old secret = %v; want it refused", err)
		}
		write(secret, []byte("new\n"))
		mustFetch(t, r, 1)
	}
}
