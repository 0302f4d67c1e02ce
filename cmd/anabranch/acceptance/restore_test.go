package acceptance

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"
	"testing"

	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// savedNode is the backup of a node of two groups that has decided an order.
type savedNode struct{ broker, key, backup string }

func TestRestore(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // saves and restores a process
	s := &savedNode{broker: startOwnKafka(t).address(), key: newKey(t), backup: filepath.Join(t.TempDir(), "monday")}
	makeTopics(t, s.broker)
	data := filepath.Join(t.TempDir(), "data")
	n := process.StartServe(t, s.writeConfig(t, data))
	ready(t, n)
	n.Submit(order("saved", 1))
	mustRun(t, 0, "snapshot", "save", s.backup, "--addr", n.HTTP)
	t.Run("across file systems", func(t *testing.T) {
		saved := filepath.Join(otherFileSystem(t), "monday")
		mustRun(t, 0, "snapshot", "save", saved, "--addr", n.HTTP)
		s.restoreToVolume(t, saved)
	})
	if code := n.Terminate(); code != 0 {
		t.Fatalf("exit code %d:\n%s", code, n.Output())
	}
	t.Run("private", func(t *testing.T) {
		wantPrivate(t, data)
		wantPrivate(t, s.backup)
	})
	t.Run("interrupted", s.interruptRestore)
	t.Run("changed manifest", s.changeManifest)
	t.Run("recovery interrupted between its renames", func(t *testing.T) {
		config, node := s.writeConfig(t, data), filepath.Join(data, "node")
		mustRun(t, 0, "cluster", "recover", "--config", config, "--survivors", "n1", "--acknowledge-loss", "dev")
		if err := os.Rename(node, node+".partial"); err != nil {
			t.Fatal(err)
		}
		wantNotServed(t, config, "anabranch cluster recover")
	})
	t.Run("after the key is rotated", func(t *testing.T) {
		mustRun(t, 0, "key", "rotate", s.key, s.key+"2")
		s.key += "2"
		mustRun(t, 0, "snapshot", "restore", s.backup, "--config", s.writeConfig(t, t.TempDir()), "--require-authenticated")
		wantOutput(t, 0, "valid", "snapshot", "list", s.backup, "--key-file", s.key)
	})
}

func (s *savedNode) writeConfig(t *testing.T, data string) (path string) {
	t.Helper()
	path = filepath.Join(t.TempDir(), "n1.yaml")
	text := fmt.Sprintf("node: {id: n1, data: %q, peer: \"127.0.0.1:%d\", http: \"127.0.0.1:0\"}\ncluster: {name: dev, groups: 2}\n"+
		"kafka: {brokers: [%q]}\nprivacy: {pseudonym_key_file: %q}\n", data, process.FreePort(t), s.broker, s.key)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// otherFileSystem is a folder that can't be linked to from the test's own.
func otherFileSystem(t *testing.T) string {
	t.Helper()
	dir, err := os.MkdirTemp("/dev/shm", "anabranch-test-")
	if err != nil {
		tier.SkipHere(t, "no second file system: %v", err)
	}
	t.Cleanup(func() {
		if err := os.RemoveAll(dir); err != nil {
			t.Error(err)
		}
	})
	if err := os.Rename(t.TempDir(), filepath.Join(dir, "probe")); !errors.Is(err, syscall.EXDEV) {
		tier.SkipHere(t, "%s is no second file system: %v", dir, err)
	}
	return dir
}

func (s *savedNode) restoreToVolume(t *testing.T, saved string) {
	plain, volume := t.TempDir(), t.TempDir()
	if err := os.Mkdir(filepath.Join(volume, "lost+found"), 0o700); err != nil {
		t.Fatal(err)
	}
	for _, data := range []string{plain, volume} {
		mustRun(t, 0, "snapshot", "restore", saved, "--config", s.writeConfig(t, data))
		mustRun(t, 0, "verify", data)
		wantPrivate(t, data)
	}
}

func (s *savedNode) copyBackup(t *testing.T) string {
	t.Helper()
	to := t.TempDir()
	if err := os.CopyFS(to, os.DirFS(s.backup)); err != nil {
		t.Fatal(err)
	}
	return to
}

// interruptRestore ends restores between the first group and the second, of which a file is
// a pipe: it is whole when the backup is checked, and stalls when it is copied.
func (s *savedNode) interruptRestore(t *testing.T) {
	saved, data := s.copyBackup(t), t.TempDir()
	config, pipe := s.writeConfig(t, data), largest(t, filepath.Join(saved, "group-1"), "MANIFEST-*")
	content, err := os.ReadFile(pipe)
	if err = errors.Join(err, os.Remove(pipe), syscall.Mkfifo(pipe, 0o600)); err != nil {
		t.Fatal(err)
	}
	feed := func(p *process.Process, content []byte) {
		process.WaitUntil(t, process.Timeout, "the restore reads the pipe, or ends", func() bool {
			w, err := os.OpenFile(pipe, os.O_WRONLY|syscall.O_NONBLOCK, 0)
			if err != nil {
				return p.Stderr() != ""
			}
			if _, err := w.Write(content); errors.Join(err, w.Close()) != nil {
				t.Fatalf("write to the pipe: %v", err)
			}
			return true
		})
	}
	cutShort := func(p *process.Process) { feed(p, content[:1]) }
	for _, interrupt := range []func(*process.Process){cutShort, (*process.Process).Kill} {
		p := process.Start(t, "snapshot", "restore", saved, "--config", config)
		feed(p, content)
		process.WaitUntil(t, process.Timeout, "the first group restored", func() bool {
			_, err := os.Stat(filepath.Join(data, "node.partial", "group-1"))
			return err == nil || p.Stderr() != ""
		})
		if interrupt(p); p.AwaitExit() == 0 {
			t.Fatalf("the restore was not interrupted: %s", p.Output())
		}
		wantNotServed(t, config, "anabranch snapshot restore")
	}
	mustRun(t, 0, "snapshot", "restore", s.backup, "--config", config)
	n := process.StartServe(t, config)
	ready(t, n)
	mustRun(t, 0, "get", "order", "saved", "--addr", n.HTTP)
}

func wantNotServed(t *testing.T, config, advice string) {
	t.Helper()
	p := process.Start(t, "serve", "--config", config)
	if p.AwaitOutput(`(did not finish|"msg":"ready")`) != "did not finish" || p.AwaitExit() != 1 || !strings.Contains(p.Stderr(), advice) {
		t.Fatalf("serve said:\n%s\nwant it to refuse the directory and name %q", p.Output(), advice)
	}
}

// editManifest is a copy of the backup with patterns replaced and the checksum made anew.
func (s *savedNode) editManifest(t *testing.T, replacements map[string]string) string {
	t.Helper()
	saved := s.copyBackup(t)
	path := filepath.Join(saved, "manifest.json")
	var text json.RawMessage
	readJSON(t, path, &text)
	for pattern, next := range replacements {
		text = regexp.MustCompile(pattern).ReplaceAll(text, []byte(next))
	}
	sum := regexp.MustCompile(`"sum": "\w*"`)
	text = sum.ReplaceAll(text, fmt.Appendf(nil, `"sum": "%x"`, sha256.Sum256(sum.ReplaceAll(text, []byte(`"sum": ""`)))))
	if err := os.WriteFile(path, append(text, '\n'), 0o600); err != nil {
		t.Fatal(err)
	}
	return saved
}

func (s *savedNode) changeManifest(t *testing.T) {
	restore := func(code int, want, saved string, flags ...string) {
		t.Helper()
		wantOutput(t, code, want, append([]string{"snapshot", "restore", saved, "--config", s.writeConfig(t, t.TempDir())}, flags...)...)
	}
	changed := s.editManifest(t, map[string]string{`"incarnation": 1`: `"incarnation": 7`})
	restore(1, "MAC does not match", changed)
	restore(1, "MAC does not match", changed, "--allow-unauthenticated")
	wantOutput(t, 3, "wrong", "snapshot", "list", changed, "--key-file", s.key)
	wantOutput(t, 3, "wrong", "snapshot", "list", s.backup, "--key-file", newKey(t))
	wantOutput(t, 0, "valid", "snapshot", "list", s.backup, "--key-file", s.key)

	const mac = `  "(mac|id)": .*\n`
	stripped := s.editManifest(t, map[string]string{mac: ""})
	restore(1, "unless it was removed", stripped)
	restore(0, "WARNING: the backup is NOT AUTHENTICATED", stripped, "--allow-unauthenticated")
	restore(1, "than its manifest declares", s.editManifest(t, map[string]string{mac: "", `"feature_level": \d+`: `"feature_level": 1`}))
	restore(0, "incarnation 2", s.backup, "--require-authenticated")
}

func wantOutput(t *testing.T, code int, want string, args ...string) {
	t.Helper()
	if out := mustRun(t, code, args...); !strings.Contains(out, want) {
		t.Errorf("%v said:\n%s\nwant %q", args, out, want)
	}
}

// wantPrivate wants a folder and all in it closed to everybody but its owner.
func wantPrivate(t *testing.T, dir string) {
	t.Helper()
	err := filepath.Walk(dir, func(path string, info fs.FileInfo, err error) error {
		if err == nil && info.Mode() != 0o600 && info.Mode()&^fs.ModeSetgid != fs.ModeDir|0o700 {
			return fmt.Errorf("%s has mode %v; want 0600 or 0700", path, info.Mode())
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
