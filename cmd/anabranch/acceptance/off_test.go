package acceptance

import (
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors/httpapi/clusterapi"
	"anabranch.dev/connectors/httpapi/route"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/operators/policy"
)

// eventsOfFeatures has the fields of events that must be told when their feature is off.
var eventsOfFeatures = map[string][]string{
	"coupons": {`"type":"campaign","campaign":"K","coupons":true,"budget":5`, `"type":"coupon.claimed","campaign":"elsewhere"`},
	"credit":  {`"type":"code.scanned","code":"c","referrer":[{"type":"loyalty","value":"r"}]`},
	"service": {`"type":"service.contacted","case":"1","medium":"chat","kind":"question"`, `"type":"agent.dedicated","staff":"an"`},
}

func TestEveryFeatureSaysThatItIsOffUntilEnabled(t *testing.T) {
	d := process.StartDev(t, "--no-sample", "--clock", "replay") // which switches nothing on
	process.WaitUntil(t, time.Minute, "a status with the features", func() bool {
		var status clusterapi.ClusterBody
		return d.Get("/v1/cluster", &status) == nil && len(status.Off) > 0
	})
	runOK := func(args ...string) string {
		t.Helper()
		code, output := d.RunCommand(args...)
		if code != 0 {
			t.Fatalf("%v = %d: %s", args, code, output)
		}
		return output
	}
	if status := runOK("cluster", "status"); strings.Contains(status, "sales-reports") {
		t.Errorf("a new cluster does not count sales:\n%s", status)
	}
	publishPolicy(t, d, "reports", jsonObject{"count_sales": false})
	publishPolicy(t, d, "deadlines", jsonObject{"enabled": false})
	publishPolicy(t, d, "worklists", jsonObject{"enabled": false})
	publishPolicy(t, d, "stock", jsonObject{"proposals": jsonObject{"min_sold": 7, "enabled": false}})

	file, sent := filepath.Join(t.TempDir(), "event.json"), 0
	expectHints := func(s policy.Switch, want bool) {
		answers := map[string]string{"status": runOK("cluster", "status")}
		for _, path := range s.Paths {
			if strings.Contains(path, "?") {
				path += "=true"
			}
			answers[path] = fmt.Sprint(fetchOff(t, d, regexp.MustCompile(`{\w+}`).ReplaceAllString(path, "x")))
		}
		for _, fields := range eventsOfFeatures[s.Name] {
			sent++
			writeFeatureEvent(t, file, sent, fields)
			answers[fields] = runOK("event", "send", "--now", "-f", file)
		}
		for what, answer := range answers {
			if strings.Contains(answer, s.Command()) != want {
				t.Errorf("%s = %s; want %q in it: %v", what, answer, s.Command(), want)
			}
		}
	}
	for _, s := range policy.Switches {
		expectHints(s, true)
		args := []string{"policy", "enable", s.Name}
		if s.Example != "" {
			args = append(args, "--declare", s.Example)
		}
		runOK(args...)
		expectHints(s, false)
		if again := runOK(args...); !strings.Contains(again, "is on already") {
			t.Errorf("%v again = %s; want no new version", args, again)
		}
	}
	if stock := runOK("policy", "get", "stock"); !strings.Contains(stock, "min_sold: 7") {
		t.Errorf("the policy has lost a setting:\n%s", stock)
	}
}

func TestClaimIsRefusedWhileCouponsAreOff(t *testing.T) {
	d := process.StartDev(t, "--no-sample", "--clock", "replay")
	file, sent := filepath.Join(t.TempDir(), "event.json"), 0
	expectOutcome := func(fields, want string) {
		t.Helper()
		sent++
		writeFeatureEvent(t, file, sent, fields)
		if _, output := d.RunCommand("event", "send", "--now", "-f", file); !regexp.MustCompile(want).MatchString(output) {
			t.Errorf("%s = %s; want %s", fields, output, want)
		}
	}
	const claim = `"type":"coupon.claimed","campaign":"K"`
	expectOutcome(`"type":"campaign","campaign":"K"`, "campaign +applied")
	expectOutcome(claim, "claimed +applied")
	expectOutcome(`"type":"campaign","campaign":"K","coupons":true,"budget":5`, "campaign +applied")
	expectOutcome(claim, "(?s)claimed +refused +feature_off.*policy enable coupons")
	publishPolicy(t, d, "coupons", jsonObject{"enabled": true})
	expectOutcome(claim, "claimed +applied")
}

func writeFeatureEvent(t *testing.T, file string, id int, fields string) {
	t.Helper()
	text := fmt.Appendf(nil, `{"id":"%d","source":"test","time":"2026-01-01T00:00:00Z","customer":[{"type":"loyalty","value":"m"}],%s}`, id, fields)
	if err := os.WriteFile(file, text, 0o600); err != nil {
		t.Fatal(err)
	}
}

// fetchOff returns the member off of an answer, which may be a problem.
func fetchOff(t *testing.T, d *process.Dev, path string) []route.FeatureOff {
	t.Helper()
	resp, err := http.Get("http://" + d.HTTP + path)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var body struct{ Off []route.FeatureOff }
	if err := json.NewDecoder(resp.Body).Decode(&body); err != nil {
		t.Fatal(err)
	}
	return body.Off
}
