package bench

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/state"
)

// server is a node that runs as a child process, and a client of its HTTP API.
type server struct {
	id, config string
	http       string
	*child     // nil until it is first started
}

// replicaStatus returns the status of the node's replica of group 0.
func (n *server) replicaStatus(ctx context.Context) (r clusterapi.GroupBody, err error) {
	return r, n.get(ctx, "v1/groups/0", &r)
}

// awaitGet retries a GET until it succeeds.
func (n *server) awaitGet(ctx context.Context, path string, into any) error {
	return n.retryUntilOK(ctx, "wait for "+path, func() error { return n.get(ctx, path, into) })
}

func (n *server) awaitReady(ctx context.Context) error { return n.awaitGet(ctx, "readyz", nil) }

// apiClient has a timeout because a node may hang.
var apiClient = &http.Client{Timeout: 10 * time.Second}

func (n *server) get(ctx context.Context, path string, into any) error {
	return n.sendRequest(ctx, apiClient, http.MethodGet, path, http.NoBody, into)
}

func (n *server) sendRequest(ctx context.Context, by *http.Client, method, path string, content io.Reader, into any) error {
	req, err := http.NewRequestWithContext(ctx, method, "http://"+n.http+"/"+path, content)
	if err != nil {
		return err
	}
	if content != http.NoBody {
		req.Header.Set("Content-Type", "application/json")
	}
	resp, err := by.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	if resp.StatusCode != http.StatusOK {
		return fmt.Errorf("%s %s: %s: %s", method, path, resp.Status, strings.TrimSpace(string(body)))
	}
	switch into := into.(type) {
	case nil:
		return nil
	case *string:
		*into = string(body)
		return nil
	}
	return json.Unmarshal(body, into)
}

// sumMetric sums a metric of the node over all its labels.
func (n *server) sumMetric(ctx context.Context, name string) (sum float64, err error) {
	var text string
	if err := n.get(ctx, "metrics", &text); err != nil {
		return 0, err
	}
	sum, found, err := sumSamples(text, name, "")
	if err == nil && !found {
		return 0, fmt.Errorf("node %s has no metric %s", n.id, name)
	}
	return sum, err
}

// sumSamples sums those samples of a metric in a scrape whose labels contain a text.
func sumSamples(text, name, label string) (sum float64, found bool, err error) {
	for line := range strings.Lines(text) {
		rest, ok := strings.CutPrefix(line, name)
		if !ok || rest == "" || rest[0] != '{' && rest[0] != ' ' || !strings.Contains(rest, label) {
			continue
		}
		fields := strings.Fields(rest)
		v, err := strconv.ParseFloat(fields[len(fields)-1], 64)
		if err != nil {
			return 0, false, fmt.Errorf("metric %s: %w", name, err)
		}
		found, sum = true, sum+v
	}
	return sum, found, nil
}

// moveClient has a timeout above the node's, which is above that of a move.
var moveClient = &http.Client{Timeout: time.Minute}

// requestMove asks the node to move a shard and returns the duration it reports.
func (n *server) requestMove(ctx context.Context, s state.Shard, to int) (time.Duration, error) {
	body, err := json.Marshal(map[string]int{"shard": int(s), "group": to})
	if err != nil {
		return 0, err
	}
	var answer struct {
		TookUS int64 `json:"took_us"`
	}
	err = n.sendRequest(ctx, moveClient, http.MethodPost, "v1/cluster/move", bytes.NewReader(body), &answer)
	return time.Duration(answer.TookUS) * time.Microsecond, err
}
