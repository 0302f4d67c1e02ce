// Package clitest helps to test commands: it runs them in the test's process and stands
// in for a node on loopback. Everything it starts ends with the test.
package clitest

import (
	"context"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/ui"
	"anabranch.dev/internal/testing/heldport"
)

// Program is a command line, such as cli.Program.
type Program interface {
	Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int
}

// Run executes one command.
func Run(t *testing.T, p Program, args ...string) (code int, stdout, stderr string) {
	var out, errs strings.Builder
	code = p.Execute(t.Context(), args, &out, &errs)
	return code, out.String(), errs.String()
}

// Commands are a [Program] named anabranch that has only these commands. They keep their flags, so they run once.
type Commands []*cobra.Command

// Execute implements [Program].
func (c Commands) Execute(ctx context.Context, args []string, stdout, stderr io.Writer) int {
	root := ui.NewRoot("anabranch")
	root.AddCommand(c...)
	return ui.Execute(ctx, root, args, stdout, stderr)
}

// ClearEnv unsets the developer's ANABRANCH_ variables, which would set flags. It is for TestMain.
func ClearEnv() {
	for _, e := range os.Environ() {
		if name, _, _ := strings.Cut(e, "="); strings.HasPrefix(name, "ANABRANCH_") {
			if err := os.Unsetenv(name); err != nil {
				panic(err)
			}
		}
	}
}

// ServeAnswer starts a server that gives every request the same answer, and
// returns its URL. see, if not nil, gets each request.
func ServeAnswer(t *testing.T, status int, body string, see func(*http.Request)) string {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if see != nil {
			see(r)
		}
		w.WriteHeader(status)
		if _, err := w.Write([]byte(body)); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(s.Close)
	return s.URL
}

// ClosedAddr returns an address that is reserved for the test and refuses connections.
func ClosedAddr(t *testing.T) string { return fmt.Sprintf("127.0.0.1:%d", heldport.Take(t).Number) }

// WriteFile writes a file that only its owner can read, and returns its path.
func WriteFile(t *testing.T, dir, name, text string) string {
	t.Helper()
	path := filepath.Join(dir, name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// ReadSecretFiles returns the texts of the files in dir by their names. One that others can read fails the test.
func ReadSecretFiles(t *testing.T, dir string) map[string]string {
	t.Helper()
	all := map[string]string{}
	list, err := os.ReadDir(dir)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range list {
		info, err := f.Info()
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode() != fs.FileMode(0o600) {
			t.Errorf("%s has mode %v; want 0600", f.Name(), info.Mode())
		}
		text, err := os.ReadFile(filepath.Join(dir, f.Name()))
		if err != nil {
			t.Fatal(err)
		}
		all[f.Name()] = string(text)
	}
	return all
}
