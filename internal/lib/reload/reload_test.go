package reload

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"
)

func issueCertificate(t *testing.T, name string, validity time.Duration) (cert, key string) {
	t.Helper()
	public, private, keyErr := ed25519.GenerateKey(nil)
	template := &x509.Certificate{DNSNames: []string{name}, NotAfter: time.Now().Add(validity)}
	certDER, certErr := x509.CreateCertificate(rand.Reader, template, template, public, private)
	keyDER, err := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(keyErr, certErr, err); err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certDER})),
		string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: keyDER}))
}

func TestOnlyGoodCertificatesAreTaken(t *testing.T) {
	synctest.Test(t, func(t *testing.T) { // the clock stands still, so a file stays as old as it was made
		certFile, keyFile := filepath.Join(t.TempDir(), "cert"), filepath.Join(t.TempDir(), "key")
		write := func(cert, key string, age time.Duration) {
			for path, text := range map[string]string{certFile: cert, keyFile: key} {
				if err := errors.Join(os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, time.Time{}, time.Now().Add(-age))); err != nil {
					t.Fatal(err)
				}
			}
		}
		oldCert, oldKey := issueCertificate(t, "old", time.Hour)
		newCert, newKey := issueCertificate(t, "new", time.Hour)
		expiredCert, expiredKey := issueCertificate(t, "expired", -time.Hour)
		write(oldCert, oldKey, 0)
		v, err := OpenCertificate("tls", certFile, keyFile, slog.New(slog.DiscardHandler))
		if err != nil {
			t.Fatal(err)
		}
		for _, step := range []struct {
			name, cert, key string
			age             time.Duration
			want            string
		}{
			{"emptied", "", oldKey, time.Hour, "old"},
			{"the key is still to come", newCert, oldKey, time.Hour, "old"},
			{"half a chain", newCert + oldCert[:90], newKey, time.Hour, "old"},
			{"expired", expiredCert, expiredKey, time.Hour, "old"},
			{"just written", newCert, newKey, 0, "old"},
			{"left alone", newCert, newKey, quietPeriod, "new"},
			{"from a clock that is ahead", oldCert, oldKey, -time.Hour, "old"},
		} {
			write(step.cert, step.key, step.age)
			var connections sync.WaitGroup
			connections.Go(v.Refresh)
			isInUse := step.cert == map[string]string{"old": oldCert, "new": newCert}[step.want]
			if err := v.Check(); (err == nil) != isInUse {
				t.Errorf("%s: Check() = %v; want a fault until good files are in use", step.name, err)
			}
			connections.Wait()
			if got := v.Current().Leaf.DNSNames[0]; got != step.want {
				t.Errorf("%s: Current() = %s; want %s", step.name, got, step.want)
			}
		}
	})
}
