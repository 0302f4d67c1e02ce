package httpapi_test

import (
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
