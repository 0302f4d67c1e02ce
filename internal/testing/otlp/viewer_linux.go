package otlp

import (
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

// Viewer is otel-tui, which runs the OpenTelemetry Collector's OTLP receiver and shows the traces on a terminal.
type Viewer struct {
	Endpoint string

	t        testing.TB
	keyboard *os.File
	mu       sync.Mutex // guards drawn
	drawn    strings.Builder
}

// StartViewer puts the test in the tier full, whose part tracing installs the program. It waits for the receiver.
func StartViewer(t testing.TB) *Viewer {
	t.Helper()
	tier.Require(t, tier.Full)
	var program string
	tier.RequireTool(t, "otel-tui", func() error {
		cache, err := os.UserCacheDir()
		if err == nil {
			program, err = exec.LookPath(filepath.Join(cache, "anabranch", "otel-tui", "bin", "otel-tui"))
		}
		return err
	})
	http, grpc := heldport.Take(t), heldport.Take(t)
	v := &Viewer{t: t, Endpoint: "http://" + http.Addr()}
	terminal := v.openTerminal()
	defer terminal.Close()
	cmd := exec.Command(program, "--host", "127.0.0.1", "--disable-internal-metrics",
		"--http", strconv.Itoa(http.Number), "--grpc", strconv.Itoa(grpc.Number))
	cmd.Stdin, cmd.Stdout, cmd.Stderr, cmd.Env = terminal, terminal, terminal, []string{"TERM=xterm", "LANG=C.UTF-8"}
	cmd.SysProcAttr = &syscall.SysProcAttr{Setsid: true, Setctty: true}
	process, err := subprocess.Start(cmd, func() {
		_, _ = io.Copy(v, v.keyboard) // it ends with an error when the program has closed its terminal
	})
	v.check(err)
	t.Cleanup(process.Kill)
	v.await("its port", func() bool {
		conn, err := net.Dial("tcp", http.Addr())
		return err == nil && conn.Close() == nil
	})
	return v
}

// openTerminal returns the program's end of a pseudoterminal that is large enough for a trace.
func (v *Viewer) openTerminal() *os.File {
	var err error
	v.keyboard, err = os.OpenFile("/dev/ptmx", os.O_RDWR|unix.O_NOCTTY, 0)
	v.check(err)
	v.t.Cleanup(func() { v.check(v.keyboard.Close()) })
	fd := int(v.keyboard.Fd())
	v.check(unix.IoctlSetPointerInt(fd, unix.TIOCSPTLCK, 0))
	v.check(unix.IoctlSetWinsize(fd, unix.TIOCSWINSZ, &unix.Winsize{Row: 80, Col: 400}))
	number, err := unix.IoctlGetInt(fd, unix.TIOCGPTN)
	v.check(err)
	terminal, err := os.OpenFile(fmt.Sprint("/dev/pts/", number), os.O_RDWR|unix.O_NOCTTY, 0)
	v.check(err)
	return terminal
}

// Write collects what the program draws.
func (v *Viewer) Write(b []byte) (int, error) {
	v.mu.Lock()
	defer v.mu.Unlock()
	return v.drawn.Write(b)
}

// layout matches control sequences, and blanks, which the program may draw by moving the cursor.
var layout = regexp.MustCompile(`\x1b(\[[0-9;?]*[a-zA-Z]|\(B)|\s`)

func (v *Viewer) readDrawn() string {
	v.mu.Lock()
	defer v.mu.Unlock()
	return layout.ReplaceAllString(v.drawn.String(), "")
}

// AwaitTexts waits until the program has drawn all of the texts.
func (v *Viewer) AwaitTexts(texts ...string) {
	v.t.Helper()
	for _, text := range texts {
		v.await(text, func() bool { return strings.Contains(v.readDrawn(), layout.ReplaceAllString(text, "")) })
	}
}

// OpenTrace shows the spans of the first trace.
func (v *Viewer) OpenTrace() {
	_, err := v.keyboard.WriteString("\r")
	v.check(err)
}

func (v *Viewer) await(what string, done func() bool) {
	v.t.Helper()
	for deadline, tick := time.Now().Add(time.Minute), time.Tick(50*time.Millisecond); !done(); <-tick {
		if time.Now().After(deadline) {
			v.t.Fatalf("otel-tui has not shown %s within a minute; it has drawn:\n%s", what, v.readDrawn())
		}
	}
}

func (v *Viewer) check(err error) {
	v.t.Helper()
	if err != nil {
		v.t.Fatal(err)
	}
}
