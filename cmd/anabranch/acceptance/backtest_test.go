package acceptance

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/comparison"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
)

// Under this policy the shop promises nothing.
const hoardingPolicy = `{"name":"allocation","allocation":{"safety_stock":100,"order_timeout_us":30000000,"reservation_ttl_us":1209600000000,"returns_to":"on_hand"}}`

// Under this one every order leads to an action.
const thankingPolicy = `{"name":"actions","actions":{"half_value":"100","rules":[{"rule":"thanks","action":"thank","purpose":"service","on":["order.placed"],
"to":"customer","once":"order","valid_us":3600000000,"propensity":"0.5","context":"1","lever":"1"}]}}`

func TestBacktestByRouteAndCommand(t *testing.T) {
	t.Parallel()
	tier.Require(t, tier.CI) // waits for the archive
	data := filepath.Join(t.TempDir(), "demo")
	d := process.StartDev(t, "--no-sample", "--groups", "2", "--kafka-port", "0", "--data", data, "--archive")
	n := &archivingNode{Node: d.Node, t: t, name: "dev", broker: d.Kafka, key: data + "/pseudonym.key", archive: "url: " + data + "/archive"}
	awaitArchived(t, n.writeConfig(), 1, time.Time{})
	s := newShop(t, d.Kafka)
	s.opening(10)
	n.awaitDelivery(s.sent())
	n.Submit(order("of-the-erased", 1))
	n.Submit(strings.Replace(order("<b>other", 2), phone, "+8613800000000", 1))
	n.awaitDelivery(0)
	end := formatNow()
	wantOutput(t, 0, "2 of 2 decisions differ", "backtest", "-f", writeSecret(t, hoardingPolicy), "--addr", d.HTTP) // It waits for their upload.
	awaitArchived(t, n.config, 1, time.Now())
	published := readFirstAttempts(t, d.Kafka)

	api := &backtestClient{apis: &apis{t: t, base: []string{"http://" + d.HTTP}, http: &http.Client{Timeout: process.Timeout}}}
	api.spec = readSpec(t, api.call(0, &request{method: "GET", url: "/openapi.json"}).body)
	api.checkRefusals()
	id := api.start(fmt.Sprintf(`{"to":%q,"policies":[{"name":"file","policy":%s},{"name":"file-2","policy":%s}]}`, end, hoardingPolicy, thankingPolicy))
	result := api.await(id).Result
	wantDifferences(t, result, "<b>other", "of-the-erased", "after order.placed", "after order.placed")
	if was, is := result.Runs[0], result.Runs[1]; was.Orders.Parcels != 2 || is.Orders.Parcels != 0 || is.Money[0].LostOrders != "30.00" {
		t.Errorf("runs = %+v and %+v; want 2 parcels, and then none and 30.00 lost", was, is)
	}

	// Nothing has reached the cluster or Kafka.
	wantStockOfA(t, n.Node, 10, 3)
	wantOutput(t, 0, `"version": 0`, "policy", "get", "allocation", "-o", "json", "--addr", d.HTTP)
	if now := readFirstAttempts(t, d.Kafka); !reflect.DeepEqual(now, published) {
		t.Errorf("Kafka has %v; want still %v", now, published)
	}
	if _, err := os.Stat(data + "/node.backtest"); !os.IsNotExist(err) {
		t.Errorf("the work folder: %v; want it removed", err)
	}

	// The buyer is erased after the period and after the backtest, by an identifier that was linked only then.
	n.Submit(envelope("identity.linked", "link") + `"authenticated":true,"identifiers":[{"type":"phone","value":"` + phone + `"},{"type":"email","value":"ann@example.org"}]}`)
	n.awaitDelivery(0)
	n.Submit(envelope("subject.erased", "erasure") + `"identifiers":[{"type":"email","value":"ann@example.org"}]}`)
	process.WaitUntil(t, process.Timeout, "the erasure to reach the result", func() bool {
		result = api.await(id).Result
		return len(result.Runs[1].Differences)+len(result.Runs[2].Differences) <= 2
	})
	wantDifferences(t, result, "<b>other", "after order.placed")

	// Without the node, the command finds the same in the archive, and leaves that as it is.
	n.stopInOrder()
	archived := hashFiles(t, data+"/archive")
	p := process.Start(t, "backtest", "--config", n.config, "--to", end, "-f", writeSecret(t, hoardingPolicy), "-f", writeSecret(t, thankingPolicy), "-o", "json")
	var local comparison.Result
	if code := p.AwaitExit(); code != 0 || json.Unmarshal([]byte(p.Stdout()), &local) != nil || !reflect.DeepEqual(&local, result) {
		t.Errorf("backtest --config = %d: %s\nwant %+v", code, p.Output(), result)
	}
	if text := p.Output(); strings.Contains(text, `"c-`) || strings.Contains(text, "phone:") {
		t.Errorf("the result names a customer: %s", text)
	}
	if !maps.Equal(hashFiles(t, data+"/archive"), archived) {
		t.Error("the backtest has changed the archive")
	}
}

func wantDifferences(t *testing.T, result *comparison.Result, want ...string) {
	t.Helper()
	if result == nil {
		t.Fatal("the backtest has no result")
	}
	var got []string
	for _, run := range result.Runs {
		for _, d := range run.Differences {
			got = append(got, d.Title())
		}
	}
	if !slices.Equal(got, want) {
		t.Fatalf("differences = %q; want %q", got, want)
	}
}

func hashFiles(t *testing.T, dir string) map[string][sha256.Size]byte {
	t.Helper()
	sums := map[string][sha256.Size]byte{}
	err := filepath.WalkDir(dir, func(path string, e fs.DirEntry, err error) error {
		if err != nil || e.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		sums[path] = sha256.Sum256(content)
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return sums
}

// backtestClient holds each answer against the OpenAPI document.
type backtestClient struct {
	*apis
	spec *spec
}

func (c *backtestClient) ask(operation string, r *request, want int) (status comparison.Status) {
	c.t.Helper()
	a := c.call(0, r)
	if err := json.Unmarshal(a.body, &status); err != nil || a.status != want {
		c.t.Fatalf("%s = %d: %s; want %d", r, a.status, a.body, want)
	}
	for _, op := range c.spec.operations(c.t) {
		if op.OperationID == operation && len(c.spec.judge(op, a)) > 0 {
			c.t.Errorf("%s: %q", r, c.spec.judge(op, a))
		}
	}
	return status
}

func newBacktestRequest(body string) *request {
	return &request{method: "POST", url: "/v1/backtests", body: body, headers: jsonBody()}
}

func (c *backtestClient) start(body string) (id string) {
	c.t.Helper()
	return c.ask("start-backtest", newBacktestRequest(body), http.StatusAccepted).ID
}

func (c *backtestClient) await(id string) (status comparison.Status) {
	c.t.Helper()
	process.WaitUntil(c.t, process.Timeout, "the backtest's end", func() bool {
		status = c.ask("get-backtest", &request{method: "GET", url: "/v1/backtests/" + id}, http.StatusOK)
		return status.State != comparison.StateRunning
	})
	return status
}

func (c *backtestClient) checkRefusals() {
	tested := `"policies":[{"name":"a","policy":` + hoardingPolicy + `}]`
	for body, want := range map[string]string{
		`{}`:                                "neither a policy nor an event",
		`{"policy":{}}`:                     "unknown field",
		`{"policies":[{"name":"a"}]}`:       "a is not a JSON object",
		`{"policies":[{"name":"history"}]}`: "a unique name",
		`{"events":[{"type":"nothing"}]}`:   "event 1 has the unknown type",
		`{"events":[{"type":"location"}]}`:  "event 1: ",
		`{"warm_up":"-1h",` + tested + `}`:  "want a duration",
		`{"price_by":"b",` + tested + `}`:   "want one of history, a",
		`{"differences":-1,` + tested + `}`: "want 0 to 200",
	} {
		if a := c.call(0, newBacktestRequest(body)); a.status/100 != 4 || !strings.Contains(string(a.body), want) {
			c.t.Errorf("backtest of %s = %d: %s; want %q", body, a.status, a.body, want)
		}
	}
	id := c.start(`{"from":"2001-01-01T00:00:00Z","to":"2001-02-01T00:00:00Z",` + tested + `}`)
	if status := c.await(id); status.State != comparison.StateFailed || !strings.Contains(status.Error, "archive") {
		c.t.Errorf("backtest before the archive = %+v; want it to fail", status)
	}
	c.ask("cancel-backtest", &request{method: "DELETE", url: "/v1/backtests/" + id}, http.StatusOK)
}
