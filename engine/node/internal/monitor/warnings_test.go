package monitor

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
)

const day = 24 * time.Hour

func expectAlarm(t *testing.T, name string, got []connectors.Alarm, want string) {
	t.Helper()
	if want == "" && len(got) == 0 {
		return
	}
	if want == "" || len(got) != 1 || !strings.Contains(got[0].Message+got[0].Action, want) {
		t.Errorf("%s: alarms = %+v; want %q", name, got, want)
	}
}

// makeCertificate returns a certificate that is its own authority, and its key.
func makeCertificate(t *testing.T, left time.Duration) (cert, key []byte) {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{NotBefore: time.Now().Add(-2 * time.Hour), NotAfter: time.Now().Add(left), IsCA: true, BasicConstraintsValid: true}
	cert, certErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	key, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(certErr, keyErr); err != nil {
		t.Fatal(err)
	}
	return pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert}), pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
}

func writeFile(t *testing.T, dir, name string, parts ...[]byte) (path string) {
	t.Helper()
	path = filepath.Join(dir, name)
	if err := os.WriteFile(path, slices.Concat(parts...), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestExpiryFollowsReplacedFiles(t *testing.T) {
	dir := t.TempDir()
	files := config.TLSFiles{Section: "http.tls", Cert: filepath.Join(dir, "cert"), Key: filepath.Join(dir, "key")}
	e := NewEnvironment(&config.Config{TLSFiles: []config.TLSFiles{files}, Log: slog.New(slog.DiscardHandler)})
	for _, step := range []struct {
		name        string
		left, later time.Duration
		withoutKey  bool
		want        string
	}{
		{name: "soon", left: 10 * day, want: "http.tls.cert_file expires in 10 days"},
		{name: "key forgotten", left: 365 * day, withoutKey: true, want: "expires in 10 days"},
		{name: "renewed", left: 365 * day},
		{name: "an old one put back", left: 3 * day, want: "expires in 3 days"},
		{name: "expired", left: -time.Hour, want: "has expired"},
		{name: "renewed for a day", left: day},
		{name: "renewal has stopped", left: day, later: 20 * time.Hour, want: "expires in 4 hours"},
	} {
		cert, key := makeCertificate(t, step.left)
		writeFile(t, dir, "cert", cert)
		if !step.withoutKey {
			writeFile(t, dir, "key", key)
		}
		e.Refresh()
		expiries, _ := e.loadReading()
		expectAlarm(t, step.name, expiries[0].listAlarms(time.Now().Add(step.later)), step.want)
	}
}

func TestAuthorityInUseCounts(t *testing.T) {
	dir := t.TempDir()
	old, oldKey := makeCertificate(t, 5*day)
	next, nextKey := makeCertificate(t, 500*day)
	bundle := writeFile(t, dir, "ca", old, next)
	for want, pair := range map[string][]byte{"peer.tls.ca_file expires in 5 days": slices.Concat(old, oldKey), "": slices.Concat(next, nextKey)} {
		own := writeFile(t, dir, "own", pair)
		list, err := readExpiries(config.TLSFiles{Section: "peer.tls", CA: bundle, Cert: own, Key: own})
		if err != nil {
			t.Fatal(err)
		}
		expectAlarm(t, "authority", list[1].listAlarms(time.Now()), want)
	}
}

func TestMemoryAlarm(t *testing.T) {
	const gib = 1 << 30
	expectAlarm(t, "no limit", listMemoryAlarms(gib, gib, 0), "")
	expectAlarm(t, "too little", listMemoryAlarms(gib, gib, 2*gib), "to 2560 MiB, or restart the node with limits.hot_memory: 768MiB")
	expectAlarm(t, "limit as advised", listMemoryAlarms(gib, gib, 2560<<20), "")
	expectAlarm(t, "setting as advised", listMemoryAlarms(768<<20, 768<<20, 2*gib), "")
	expectAlarm(t, "half of the groups", listMemoryAlarms(2*gib, gib, 3*gib), "")
	expectAlarm(t, "setting above the limit", listMemoryAlarms(8*gib, gib, 3*gib), "allows 3.0 GiB")
}

func TestOrderAlarm(t *testing.T) {
	for name, tt := range map[string]struct {
		rate, before, lately float64 // orders a second, and the shares that fail
		want                 string
	}{
		"rise":          {1, 0.02, 0.2, "20% of the cluster's orders have failed in the last five minutes, 60 of 300, against 2% before"},
		"as ever":       {1, 0.15, 0.2, ""},
		"still rare":    {10, 0.01, 0.05, ""},
		"few at night":  {0.01, 0, 1, ""},
		"for some time": {1, 1, 1, "100%"},
		"over":          {1, 1, 0, ""},
	} {
		now := time.Now()
		var steps []connectors.Activity
		for age := time.Duration(0); age < time.Hour; age += connectors.ActivityStep {
			failed := tt.rate * tt.before
			if age < failureWindow {
				failed = tt.rate * tt.lately
			}
			records := map[string]float64{"allocation.failed": failed, "allocation.decided": tt.rate - failed}
			steps = append(steps, connectors.Activity{End: now.Add(-age), Records: records})
		}
		expectAlarm(t, name, listOrderAlarms(countOrders(steps, now)), tt.want)
	}
}

func TestGoodStartIsNoMeasureOfFailedOrders(t *testing.T) {
	recent := orderCount{failed: 118, all: 1014, span: failureWindow}
	earlier := orderCount{failed: 1, all: 35, span: 10 * time.Second}
	expectAlarm(t, "ten seconds of past", listOrderAlarms(recent, earlier), "")
}
