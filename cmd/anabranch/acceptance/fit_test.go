package acceptance

import (
	"encoding/json"
	"fmt"
	"maps"
	"math"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"testing"

	"go.yaml.in/yaml/v4"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/internal/testing/dataset"
	"anabranch.dev/internal/testing/process"
	"anabranch.dev/internal/testing/tier"
	"anabranch.dev/operators/policy"
)

// foresight is how well the value found who bought later.
type foresight struct {
	TopTenth float64 `json:"top_tenth"`
	Spearman float64
}

// fitted is what 'anabranch fit value' prints.
type fitted struct {
	Purchases, Spend map[string]float64
	LogLikelihood    float64 `json:"log_likelihood"`
	Later            foresight
}

// TestFitValue fits the value policy to the first half of a data set and judges the
// value by the second. Parameters and likelihood are those published for CDNOW.
func TestFitValue(t *testing.T) {
	file := filepath.Join(t.TempDir(), "value.yaml")
	got := fitValue(t, file, "cdnow", "1997-09-30")
	for _, p := range []struct {
		name              string
		got, want, within float64
	}{
		{"r", got.Purchases["r"], 0.2426, 0.0005},
		{"alpha", got.Purchases["alpha"], 4.4136, 0.0005},
		{"a", got.Purchases["a"], 0.7929, 0.0005},
		{"b", got.Purchases["b"], 2.4259, 0.0005},
		{"log-likelihood", got.LogLikelihood, -9582.43, 0.005},
		{"p", got.Spend["p"], 6.25, 0.001},
		{"q", got.Spend["q"], 3.744, 0.001},
		{"gamma", got.Spend["gamma"], 15.443, 0.001},
	} {
		if math.Abs(p.got-p.want) > p.within {
			t.Errorf("%s = %f; want %f", p.name, p.got, p.want)
		}
	}
	if got.Later.TopTenth < 0.470 || got.Later.Spearman < 0.464 {
		t.Errorf("the value foresaw %+v; want at least 0.470 and 0.464", got.Later)
	}
	builtIn, err := wire.MarshalJSON(policy.Default(policy.NameValue))
	if err != nil {
		t.Fatal(err)
	}
	written, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	if a, b := purchaseModel(t, builtIn), purchaseModel(t, written); !agreeClosely(a, b) {
		t.Errorf("the built-in model is not the one fitted to CDNOW:\n%v\n%v", a, b)
	}
}

// TestFitValueOfGroceries: households that buy each week are told apart as well, and
// categories have prices.
func TestFitValueOfGroceries(t *testing.T) {
	tier.Require(t, tier.Full)
	if got := fitValue(t, filepath.Join(t.TempDir(), "value.yaml"), "completejourney", "2017-08-31").Later; got.TopTenth < 0.26 || got.Spearman < 0.75 {
		t.Errorf("the value foresaw %+v; want at least 0.26 and 0.75", got)
	}
}

func fitValue(t *testing.T, file, set, until string) (got fitted) {
	t.Helper()
	p := process.Start(t, "fit", "value", set, dataset.Path(t, set), "--until", until, "-f", file, "-o", "json")
	if code := p.AwaitExitWithin(long); code != 0 {
		t.Fatalf("fit value %s: exit code %d: %s", set, code, p.Stderr())
	}
	if err := json.Unmarshal([]byte(p.Output()), &got); err != nil {
		t.Fatal(err)
	}
	t.Logf("%s: %+v", set, got)
	if check := process.Start(t, "policy", "check", "-f", file); check.AwaitExitWithin(long) != 0 {
		t.Errorf("%s can't be published: %s", file, check.Output())
	}
	return got
}

// agreeClosely compares documents to five digits. Beyond them the likelihood is flat to
// within rounding, and the result depends on the minimiser's path.
func agreeClosely(a, b any) bool {
	switch a := a.(type) {
	case map[string]any:
		b, ok := b.(map[string]any)
		return ok && maps.EqualFunc(a, b, agreeClosely)
	case []any:
		b, ok := b.([]any)
		return ok && slices.EqualFunc(a, b, agreeClosely)
	}
	x, errA := strconv.ParseFloat(fmt.Sprint(a), 64)
	y, errB := strconv.ParseFloat(fmt.Sprint(b), 64)
	return errA == nil && errB == nil && math.Abs(x-y) <= 1e-5*max(1, math.Abs(x))
}

func purchaseModel(t *testing.T, doc []byte) any {
	t.Helper()
	var p struct{ Value map[string]any }
	if err := yaml.Unmarshal(doc, &p); err != nil {
		t.Fatal(err)
	}
	return p.Value["purchases"]
}

// TestFitIdentity: of a thousand descriptions, each person is described twice.
func TestFitIdentity(t *testing.T) {
	dir := t.TempDir()
	key, file := filepath.Join(dir, "people.key"), filepath.Join(dir, "identity.yaml")
	if p := process.Start(t, "key", "create", key); p.AwaitExitWithin(long) != 0 {
		t.Fatal(p.Stderr())
	}
	p := process.Start(t, "fit", "identity", filepath.Join(dataset.Path(t, "febrl"), "dataset1.csv"), "--key", key, "-f", file)
	if code := p.AwaitExitWithin(long); code != 0 {
		t.Fatalf("fit identity: exit code %d: %s", code, p.Stderr())
	}
	found := regexp.MustCompile(`1000 descriptions, \d+ pairs compared: (\d+) persons`).FindStringSubmatch(p.Output())
	if found == nil {
		t.Fatalf("fit identity says nothing of persons:\n%s", p.Output())
	}
	if n, err := strconv.Atoi(found[1]); err != nil || n < 490 || n > 510 {
		t.Errorf("%s persons; want about 500", found[1])
	}
	if check := process.Start(t, "policy", "check", "-f", file); check.AwaitExitWithin(long) != 0 {
		t.Errorf("%s can't be published: %s", file, check.Output())
	}
}
