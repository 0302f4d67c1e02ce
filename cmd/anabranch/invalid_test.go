package main

import (
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"sort"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

const (
	maxErrorBytes  = 64 << 10
	maxResultBytes = 32 << 10 // of one event or row
	// maxAllocationFactor bounds the bytes that a node allocates, most of them briefly, for each byte of a body.
	maxAllocationFactor = 100
	// allocationNoise covers the measurement itself, background work and buffers that a pool has dropped.
	allocationNoise = 24 << 20
	allRightsToken  = "made-up-token-with-all-rights"
)

type apiOperation struct {
	Parameters  []struct{ Name, In string }
	RequestBody *struct {
		Content map[string]struct{ Schema *bodySchema }
	}
}

// The endpoints and their fields come from the node's own OpenAPI document, so new ones are covered too.
func TestInvalidRequestsAreCheap(t *testing.T) {
	tier.Require(t, tier.CI)
	n := startNodeWithAllEndpoints(t)
	var document struct {
		Paths      map[string]map[string]apiOperation
		Components struct{ Schemas bodySchemas }
	}
	if err := n.Get("/openapi.json", &document); err != nil || document.Paths["/sign-in/renew"] == nil {
		t.Fatalf("the OpenAPI document lacks /sign-in: %v", err)
	}
	for _, path := range slices.Sorted(maps.Keys(document.Paths)) {
		for method, operation := range document.Paths[path] {
			e := probedEndpoint{node: n, method: strings.ToUpper(method), path: path}
			t.Run(e.method+strings.ReplaceAll(path, "/", " "), func(t *testing.T) {
				e.t = t
				e.checkParameters(operation)
				if operation.RequestBody != nil {
					schema := operation.RequestBody.Content["application/json"].Schema
					e.checkBodies(document.Components.Schemas.listTemplates(schema, tier.IsFull()))
				} else if e.method != http.MethodGet { // its body is still searched for a dry run
					e.checkCost("unknown fields", hole, repeatItem("{", `"k#":1,`, `,"validate_only":true}`), wire.MaxRecordBytes)
				}
			})
		}
	}
	for line := range strings.Lines(n.Output()) {
		if len(line) > maxResultBytes {
			t.Errorf("the log has a line of %d bytes: %.200s", len(line), line)
		}
	}
}

func startNodeWithAllEndpoints(t *testing.T) *process.Node {
	provider := httptest.NewServer(http.NotFoundHandler()) // no invalid request needs it
	t.Cleanup(provider.Close)
	dir := t.TempDir()
	n := process.StartServe(t, serveConfig(t, dir, "n1", startKafka(t), fmt.Sprintf(`archive: {url: %q}
http:
  auth: {tokens_file: %q}
  oidc: {issuer: %q, client_id: shop, roles: {stock: [groups=staff]}, all_locations: [sub=*]}`,
		t.TempDir(), clitest.WriteFile(t, dir, "tokens", allRightsToken+"\n"), provider.URL)))
	n.AwaitOutput(`"msg":"ready"`)
	return n
}

// probedEndpoint sends invalid requests to one endpoint.
type probedEndpoint struct {
	t            *testing.T
	node         *process.Node
	method, path string
	requests     int
}

var pathParameter = regexp.MustCompile(`\{\w+\}`)

func (e *probedEndpoint) send(target, body string, headers ...string) (status int, response []byte) {
	address := "http://" + e.node.HTTP + pathParameter.ReplaceAllString(target, "EUR")
	request, err := http.NewRequestWithContext(e.t.Context(), e.method, address, strings.NewReader(body))
	if err != nil {
		e.t.Fatal(err)
	}
	e.requests++
	request.Header.Set("Authorization", "Bearer "+allRightsToken)
	request.Header.Set("Idempotency-Key", fmt.Sprint(e.path, e.requests))
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	got, err := http.DefaultClient.Do(request)
	if err != nil {
		e.t.Fatalf("%.300v", err)
	}
	defer got.Body.Close()
	if got.Header.Get("Content-Type") == "text/event-stream" {
		return got.StatusCode, nil
	}
	response, err = io.ReadAll(got.Body)
	if err != nil {
		e.t.Fatal(err)
	}
	return got.StatusCode, response
}

// checkParameters sends a huge value in each parameter of the path, the query and the headers.
func (e *probedEndpoint) checkParameters(operation apiOperation) {
	huge := strings.Repeat("%01", 20_000)
	check := func(name, target string, headers ...string) {
		if status, response := e.send(target, `{"dry_run":true}`, headers...); status >= 400 && len(response) > maxErrorBytes {
			e.t.Errorf("a huge %s gets %d with %d bytes", name, status, len(response))
		}
	}
	check("unknown path", e.path+"/x/"+huge)
	for _, p := range operation.Parameters {
		switch p.In {
		case "path":
			check(p.Name, strings.Replace(e.path, "{"+p.Name+"}", huge, 1))
		case "query":
			check(p.Name, e.path+"?"+p.Name+"="+huge)
		default:
			check(p.Name, e.path, p.Name, strings.Repeat(`"`, 60_000))
		}
	}
}

func (e *probedEndpoint) checkBodies(templates []string) {
	name := e.method + " " + e.path
	templates = append(templates, openTemplates[name]...)
	slices.Sort(templates)
	limit := e.findBodyLimit()
	for _, template := range slices.Compact(templates) {
		for _, kind := range slices.Sorted(maps.Keys(fillers)) {
			e.checkCost(kind, template, fillers[kind], limit)
		}
	}
	e.checkCost("malformed JSON", hole, repeatItem("{", makeEscapedText(64), ""), limit)
	for _, body := range multipliedBodies[name] {
		e.checkCost("multiplied parts", hole, body, limit)
	}
	if name == "POST /v1/events" { // a reader's webhook may be larger
		reads := repeatItem("[", `{"epc":"`+makeEscapedText(9000)+`"},`, "]")
		e.checkCost("invalid reads", `{"type":"tags.read","id":"a","reader":"r","reads":§}`, reads, wire.ReportFactor*limit)
	}
}

// findBodyLimit returns the size of the largest body that does not get 413. Some endpoints count fields that they add.
func (e *probedEndpoint) findBodyLimit() int {
	const body, least, span = `{"k":1}`, wire.MaxRecordBytes - 250, 255
	excess := sort.Search(span, func(i int) bool {
		status, _ := e.send(e.path, body+strings.Repeat(" ", least+i-len(body)))
		return status == http.StatusRequestEntityTooLarge
	})
	if excess == 0 || excess == span {
		e.t.Fatal("the endpoint has another limit than this test expects")
	}
	return least + excess - 1
}

// checkCost sends a body at a quarter of its size, and then in full. Quadratic work would allocate 16 times as much.
func (e *probedEndpoint) checkCost(kind, template string, fill filler, limit int) {
	var allocated []int
	before := e.readAllocatedBytes()
	for _, size := range []int{limit / 4, limit} {
		what := fmt.Sprintf("%d bytes of %s in %s", size, kind, template)
		body := strings.Replace(template, hole, fill(size-len(template)), 1)
		status, response := e.send(e.path, body+strings.Repeat(" ", size-len(body)))
		after := e.readAllocatedBytes()
		e.checkResponse(what, status, response)
		e.t.Logf("%d, %d bytes, %d KiB allocated: %s: %.200s", status, len(response), (after-before)>>10, what, response)
		if after-before > maxAllocationFactor*size+allocationNoise {
			e.t.Errorf("%s allocate %d MiB", what, (after-before)>>20)
			return // a larger body might exhaust the machine
		}
		allocated, before = append(allocated, after-before), after
	}
	if allocated[1] > 6*allocated[0]+allocationNoise {
		e.t.Errorf("%s in %s allocate %d MiB, and a quarter of them %d MiB", kind, template, allocated[1]>>20, allocated[0]>>20)
	}
}

func (e *probedEndpoint) checkResponse(what string, status int, response []byte) {
	var parts struct {
		Code, Detail string
		Events, Rows []json.RawMessage
		Policy       json.RawMessage // a check returns the policy that it has read, which is no error
	}
	if err := json.Unmarshal(response, &parts); err != nil {
		e.t.Fatalf("%s: %v", what, err)
	}
	switch {
	case status == 400, status == 422:
	case status == 200, status == 202: // events may have unknown fields; batches and checks list their errors
	case parts.Code == "order_exists": // likewise valid
	case parts.Code == "not_found" && strings.Contains(what, "one huge string"): // valid if the field has no limit
	case status == 413 && strings.Contains(parts.Detail, "more than 10,000"): // EPCIS has parsed and counted the events
	default:
		e.t.Errorf("%s get %d, and not the result of validation: %.300s", what, status, response)
	}
	size := len(response) - len(parts.Policy)
	for _, result := range slices.Concat(parts.Events, parts.Rows) {
		size -= len(result) + len(",")
		if len(result) > maxResultBytes {
			e.t.Errorf("%s get a result of %d bytes: %.300s", what, len(result), result)
		}
	}
	if size > maxErrorBytes {
		e.t.Errorf("%s get %d with %d bytes: %.300s", what, status, size, response)
	}
}

func (e *probedEndpoint) readAllocatedBytes() int {
	metrics := requestWithToken(e.t, e.node, allRightsToken, "GET /metrics", "")
	_, rest, _ := strings.Cut(metrics, "\ngo_memstats_alloc_bytes_total ")
	number, _, _ := strings.Cut(rest, "\n")
	total, err := strconv.ParseFloat(number, 64)
	if err != nil {
		e.t.Fatal(err)
	}
	return int(total)
}
