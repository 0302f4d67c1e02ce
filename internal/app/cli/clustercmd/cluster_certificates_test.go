package clustercmd

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/ui"
)

// files are the names and contents of a folder, whose files only their owner may read.
// changed are the files that differ, or are new.
func changed(before, after map[string]string) (names []string) {
	for name, text := range after {
		if before[name] != text {
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

// What was made stays as it is when nodes are added and certificates renewed.
func TestCertificates(t *testing.T) {
	dir := t.TempDir()
	certificates := func(want string, args ...string) {
		t.Helper()
		code, out, errs := run(t, append([]string{"cluster", "certificates", "--dir", dir}, args...)...)
		if failed := want != ""; failed != (code != ui.ExitOK) || !strings.Contains(errs, want) {
			t.Errorf("certificates %v = %d: %s%s\nwant %q", args, code, out, errs, want)
		}
	}
	var before map[string]string
	steps := []struct {
		args []string
		want string   // of an error
		made []string // files that are new or others than before
	}{
		{[]string{"retail", "n1=10.0.0.1", "n2"}, "", []string{"ca.key", "ca.pem", "n1.key", "n1.pem", "n2.key", "n2.pem"}},
		{[]string{"retail", "n1=10.0.0.1", "n2", "n3=shop.example"}, "", []string{"n3.key", "n3.pem"}},
		{[]string{"retail", "n1=10.0.0.9"}, "not valid for 10.0.0.9: reissue it with --renew", nil},
		{[]string{"retail", "n1=10.0.0.9", "--renew"}, "", []string{"n1.pem"}},
		{[]string{"retail", "n1=10.0.0.9"}, "", nil},
		{[]string{"retail", "n3", "--renew"}, "", []string{"n3.pem"}},
		{[]string{"retail", "n3=shop.example"}, "", nil}, // a renewed one is good for the hosts it had
		{[]string{"other", "n1"}, "was issued for [anabranch://retail/n1], not for anabranch://other/n1", nil},
		{[]string{"retail", "ca"}, "authority's files use that name", nil},
		{[]string{"retail", "../n1"}, "is not a name", nil},
		{[]string{"retail", "n5=::1", "n5"}, "named twice", nil},
		{[]string{"retail", "n5=10.0.0.1:8471"}, "want host names or IP addresses without a port", nil},
		{[]string{"retail", "n5=http://shop"}, "want host names or IP addresses", nil},
	}
	for _, s := range steps {
		certificates(s.want, s.args...)
		after := clitest.ReadSecretFiles(t, dir)
		if made := changed(before, after); !slices.Equal(made, s.made) {
			t.Errorf("certificates %v made %v; want %v", s.args, made, s.made)
		}
		before = after
	}
	if err := os.Remove(filepath.Join(dir, "ca.key")); err != nil {
		t.Fatal(err)
	}
	certificates("restore the CA's private key file", "retail", "n4")
}
