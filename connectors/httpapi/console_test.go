package httpapi_test

import (
	"net/http"
	"net/http/httptest"
	"os"
	"strings"
	"testing"
)

// The pages themselves are tested in a browser, by console/tests.
func TestConsole(t *testing.T) {
	h := newHandler(t, running(), nil)
	files, err := os.ReadDir("console/dist")
	if err != nil {
		t.Fatal(err)
	}
	for _, file := range files {
		want, err := os.ReadFile("console/dist/" + file.Name())
		if err != nil {
			t.Fatal(err)
		}
		path := "/" + strings.TrimSuffix(file.Name(), "index.html")
		w := call(t, h, "GET", path, "")
		if w.Code != 200 || w.Body.String() != string(want) {
			t.Errorf("GET %s = %d with %d bytes; want the built file", path, w.Code, w.Body.Len())
		}
		if policy := w.Header().Get("Content-Security-Policy"); !strings.HasPrefix(policy, "default-src 'self';") || strings.Contains(policy, "unsafe") {
			t.Errorf("GET %s has the policy %q; want only its own host", path, policy)
		}
	}
}

func TestConsoleIsCompressedAndFetchedOnce(t *testing.T) {
	h := newHandler(t, running(), nil)
	fetchScript := func(header, value string) *httptest.ResponseRecorder {
		w, r := httptest.NewRecorder(), httptest.NewRequest("GET", "/console.js", nil)
		r.Header.Set(header, value)
		h.ServeHTTP(w, r)
		return w
	}
	plain, packed := fetchScript("If-None-Match", `W/"older"`), fetchScript("Accept-Encoding", "gzip")
	if packed.Header().Get("Content-Encoding") != "gzip" || 2*packed.Body.Len() > plain.Body.Len() {
		t.Errorf("the script has %d bytes, and %d with gzip; want at most half", plain.Body.Len(), packed.Body.Len())
	}
	if w := fetchScript("If-None-Match", packed.Header().Get("ETag")); w.Code != http.StatusNotModified {
		t.Errorf("GET of the script with its tag = %d; want 304", w.Code)
	}
}
