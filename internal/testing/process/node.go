package process

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/internal/lib/settled"
	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/subprocess"
)

// Node is a process that serves the HTTP API, with a client for it.
type Node struct {
	*Process
	HTTP string

	http  *http.Client
	flags []string // that commands need to reach it
}

// Dev is a running 'anabranch dev' with the addresses that it has printed.
type Dev struct {
	*Node
	Kafka string
}

// StartDev starts 'anabranch dev' on a free HTTP port and waits for its addresses.
func StartDev(t testing.TB, args ...string) *Dev {
	t.Helper()
	return StartDevIn(t, nil, args...)
}

// StartDevIn is StartDev with more settings in the environment.
func StartDevIn(t testing.TB, env []string, args ...string) *Dev {
	t.Helper()
	return Build(binary).StartDevIn(t, env, args...)
}

// StartDevIn is [StartDevIn] of this build.
func (b Build) StartDevIn(t testing.TB, env []string, args ...string) *Dev {
	t.Helper()
	p := startProgram(t, string(b), env, append([]string{"dev", "--http", "127.0.0.1:0"}, args...)...)
	return &Dev{Node: newNode(p, p.AwaitOutput(`console +http://(\S+)/`)), Kafka: p.AwaitOutput(`Kafka +([^\s,]+)`)}
}

// StartServe starts a node with a configuration file and waits until it serves.
// The log must be JSON, as it is by default.
func StartServe(t testing.TB, config string, args ...string) *Node {
	t.Helper()
	return Build(binary).StartServe(t, config, args...)
}

// StartServeOn is StartServe on another host. launcher is the prefix of a command line that runs there.
func StartServeOn(t testing.TB, launcher []string, config string) *Node {
	t.Helper()
	command := slices.Concat(launcher, []string{binary, "serve", "--config", config})
	p := startProgram(t, command[0], listServeEnv(), command[1:]...)
	return newNode(p, p.AwaitOutput(servingPattern))
}

// servingPattern matches the log line with a node's HTTP address.
const servingPattern = `"msg":"serving".*"http":"([^"]+)"`

func newNode(p *Process, address string) *Node {
	n := &Node{Process: p, HTTP: address, http: http.DefaultClient}
	p.Explain = func() string {
		_, status := n.RunCommand("cluster", "status")
		return status
	}
	return n
}

// UseTLS makes later requests and commands trust a CA and send a token.
func (n *Node) UseTLS(caFile, tokenFile string) {
	n.t.Helper()
	pem, err := os.ReadFile(caFile)
	if err != nil {
		n.t.Fatal(err)
	}
	token, err := os.ReadFile(tokenFile)
	if err != nil {
		n.t.Fatal(err)
	}
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(pem)
	n.HTTP, n.flags = "https://"+n.HTTP, []string{"--ca-file", caFile, "--token-file", tokenFile}
	n.http = &http.Client{Transport: bearer{strings.TrimSpace(string(token)), &http.Transport{TLSClientConfig: &tls.Config{RootCAs: pool}}}}
}

// bearer adds a token to every request.
type bearer struct {
	token string
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (b bearer) RoundTrip(r *http.Request) (*http.Response, error) {
	r = r.Clone(r.Context())
	r.Header.Set("Authorization", "Bearer "+b.token)
	return b.next.RoundTrip(r)
}

func (n *Node) urlOf(path string) string {
	if strings.HasPrefix(n.HTTP, "https://") {
		return n.HTTP + path
	}
	return "http://" + n.HTTP + path
}

// RunCommand runs a client command against the node and returns its exit code and output.
func (n *Node) RunCommand(args ...string) (int, string) {
	n.t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	flags := append([]string{"--addr", n.HTTP}, n.flags...)
	for i := 0; i < len(flags); i += 2 {
		if !slices.Contains(args, flags[i]) {
			args = append(args, flags[i], flags[i+1])
		}
	}
	cmd := exec.CommandContext(ctx, binary, args...)
	cmd.Env = subprocess.CleanEnv()
	out, err := cmd.CombinedOutput()
	var exit *exec.ExitError
	if err != nil && !errors.As(err, &exit) {
		n.t.Fatal(err)
	}
	return cmd.ProcessState.ExitCode(), string(out)
}

// Get asks the API for a path and decodes the answer.
func (n *Node) Get(path string, into any) error {
	resp, err := n.http.Get(n.urlOf(path))
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("GET %s = %s", path, resp.Status)
	}
	return json.NewDecoder(resp.Body).Decode(into)
}

// Submit posts an event, and retries while the node is unavailable or the outcome is unknown.
func (n *Node) Submit(body string) {
	n.t.Helper()
	WaitUntil(n.t, Timeout, "event taken", func() bool {
		resp, err := n.http.Post(n.urlOf("/v1/events"), "application/json", strings.NewReader(body))
		if err != nil {
			n.t.Fatal(err)
		}
		answer, err := io.ReadAll(resp.Body)
		if err := errors.Join(err, resp.Body.Close()); err != nil {
			n.t.Fatal(err)
		}
		switch resp.StatusCode {
		case http.StatusOK:
			return true
		case http.StatusServiceUnavailable, http.StatusGatewayTimeout:
			return false
		}
		n.t.Fatalf("submit = %d: %s", resp.StatusCode, answer)
		return false
	})
}

// Status is the API's cluster status.
type Status struct {
	Clock  string  `json:"clock"`
	Ready  bool    `json:"ready"`
	Groups []Group `json:"groups"` // as the asked node sees them
	Nodes  []struct {
		Groups []Group `json:"groups"`
	} `json:"nodes"`
	Inputs []Input `json:"inputs"`
}

// Group is a group, as one of its replicas sees it.
type Group struct {
	Group         int    `json:"group"`
	Role          string `json:"role"`
	Commit        uint64 `json:"commit"`
	Applied       uint64 `json:"applied"`
	OutboxRecords int    `json:"outbox_records"`
	LaneMessages  int    `json:"lane_messages"`
	Delivery      string `json:"delivery"`
	Halted        string `json:"halted"`
	DeadLettered  int64  `json:"dead_lettered"`
}

// Input is how far an input partition has been applied.
type Input struct {
	Topic       string `json:"topic"`
	Partition   int32  `json:"partition"`
	Next        int64  `json:"next"`
	End         int64  `json:"end"`
	Events      int64  `json:"events"`
	Applied     int64  `json:"applied"`
	Duplicates  int64  `json:"duplicates"`
	DeadLetters int64  `json:"dead_letters"`
}

// Status fetches the cluster status, with inputs sorted.
func (n *Node) Status() Status {
	n.t.Helper()
	var s Status
	WaitUntil(n.t, Timeout, "the cluster's status", func() bool {
		err := n.Get("/v1/cluster", &s)
		select {
		case <-n.Done():
			n.t.Fatalf("%v\n%s", err, n.Output())
		default:
		}
		return err == nil
	})
	slices.SortFunc(s.Inputs, func(a, b Input) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})
	return s
}

// IsSettled reports whether all known input, at least least records, is applied and all
// output delivered.
func (s *Status) IsSettled(w *settled.Watch, least int64) bool {
	read, next := len(s.Inputs) > 0, int64(0)
	for _, i := range s.Inputs {
		next += i.Next
		read = read && i.Next >= i.End
	}
	var leaders []settled.Group
	groups := len(s.Groups)
	for _, n := range s.Nodes {
		for _, g := range n.Groups {
			groups = max(groups, g.Group+1) // the asked node may not hold all
			if g.Role == "leader" {
				leaders = append(leaders, settled.Group{Group: g.Group, Commit: g.Commit, Applied: g.Applied, OutboxRecords: g.OutboxRecords, LaneMessages: g.LaneMessages})
			}
		}
	}
	return w.AddSample(read && next >= least, groups, leaders)
}

// FreePort reserves a port for the test, so that a process can start and restart on it.
func FreePort(t testing.TB) int {
	t.Helper()
	return heldport.Take(t).Number
}

// FreePorts reserves n ports.
func FreePorts(t testing.TB, n int) (ports []int) {
	t.Helper()
	for range n {
		ports = append(ports, FreePort(t))
	}
	return ports
}
