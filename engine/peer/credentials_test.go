package peer

import (
	"bytes"
	"crypto/tls"
	"errors"
	"log/slog"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestTLSFiles(t *testing.T) {
	ca := newAuthority(t)
	for name, tt := range map[string]struct {
		spoil func(f *TLS)
		want  string
	}{
		"good":            {func(*TLS) {}, ""},
		"no authority":    {func(f *TLS) { f.CAFile += "x" }, "ca.pemx: no such file"},
		"no key":          {func(f *TLS) { f.KeyFile = "" }, "no such file"},
		"other key":       {func(f *TLS) { _, key := ca.issue(t, time.Time{}, "x:y"); write(t, f.KeyFile, key) }, "private key does not match"},
		"other node":      {func(f *TLS) { *f = *ca.files(t, t.TempDir(), "anabranch://retail/z") }, "belongs to node z, not a"},
		"other cluster":   {func(f *TLS) { *f = *ca.files(t, t.TempDir(), "anabranch://whole/a") }, "not to a node of cluster retail"},
		"other authority": {func(f *TLS) { write(t, f.CAFile, newAuthority(t).pem) }, "unknown authority"},
		"key for CA":      {func(f *TLS) { f.CAFile = f.KeyFile }, "is a EC PRIVATE KEY, want certificates only"},
		"CA cut off":      {func(f *TLS) { write(t, f.CAFile, append(ca.pem, ca.pem[:200]...)) }, "truncated"},
		"CA empty":        {func(f *TLS) { write(t, f.CAFile, nil) }, "no PEM certificate"},
		"expired": {func(f *TLS) {
			cert, key := ca.issue(t, time.Now().Add(-time.Minute), "anabranch://retail/a")
			write(t, f.CertFile, cert)
			write(t, f.KeyFile, key)
		}, "expired"},
	} {
		f := ca.files(t, t.TempDir(), "anabranch://retail/a")
		tt.spoil(f)
		var at book
		p, err := Listen(Options{Address: "127.0.0.1:0", Cluster: "retail", Node: "a", Resolve: at.resolve, TLS: f,
			Admits: func(string) bool { return true }, Log: slog.New(slog.DiscardHandler)})
		if err == nil {
			p.Close()
		}
		if tt.want == "" && err != nil || tt.want != "" && (err == nil || !strings.Contains(err.Error(), tt.want)) {
			t.Errorf("%s: Listen = %v; want %q", name, err, tt.want)
		}
	}
}

// Changed files are read again, but not at every connection, and not while they
// are wrong.
func TestTLSFilesChange(t *testing.T) {
	ca, dir := newAuthority(t), t.TempDir()
	f := ca.files(t, dir, "anabranch://retail/a")
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		i, err := openCredentialFiles(*f, "retail", "a", slog.New(slog.NewTextHandler(&out, nil)))
		if err != nil {
			t.Fatal(err)
		}
		first := i.currentCredentials()
		cert, key := ca.issue(t, time.Time{}, "anabranch://retail/a")
		write(t, f.CertFile, cert)
		write(t, f.KeyFile, key)
		if i.currentCredentials() != first {
			t.Error("files were read again at once")
		}
		_, otherKey := ca.issue(t, time.Time{}, "anabranch://retail/a")
		write(t, f.KeyFile, otherKey)
		for range 3 { // the key is not this one's
			<-time.After(reloadCheckEvery)
			if i.currentCredentials() != first {
				t.Error("half of a change was taken")
			}
		}
		if n := strings.Count(out.String(), "files are invalid"); n != 1 {
			t.Errorf("lines about wrong files = %d; want 1:\n%s", n, out.String())
		}
		write(t, f.KeyFile, key)
		<-time.After(reloadCheckEvery)
		second := i.currentCredentials()
		if second == first || !bytes.Equal(second.cert.Certificate[0], pemBytes(cert)) {
			t.Error("changed files were not read")
		}
		<-time.After(reloadCheckEvery)
		if i.currentCredentials() != second {
			t.Error("unchanged files were read again")
		}
		if err := os.Remove(f.CAFile); err != nil {
			t.Fatal(err)
		}
		<-time.After(reloadCheckEvery)
		if i.currentCredentials() != second {
			t.Error("a missing file was taken")
		}
		if err := (&Port{tls: i}).CheckFiles(); !errors.Is(err, os.ErrNotExist) {
			t.Errorf("CheckFiles() = %v; want the missing file", err)
		}
	})
}

// Nodes change to another authority one after the other without a restart, by way
// of a file that holds both.
func TestTLSRotation(t *testing.T) {
	var at book
	old, young := newAuthority(t), newAuthority(t)
	nodes := []string{"a", "b"}
	ports, files := map[string]*Port{}, map[string]*TLS{}
	for _, n := range nodes {
		files[n] = old.files(t, t.TempDir(), "anabranch://retail/"+n)
		ports[n] = listen(t, &at, n, echo, func(o *Options) { o.TLS = files[n] })
	}
	look := func(n string) { // as after a while
		p := ports[n]
		p.pools.mu.Lock()
		for _, o := range p.pools.byTarget {
			for _, c := range o.open {
				abortConn(c.conn)
			}
		}
		p.pools.mu.Unlock()
		for _, file := range []string{files[n].CAFile, files[n].CertFile, files[n].KeyFile} {
			if err := os.Chtimes(file, time.Time{}, time.Now().Add(-time.Minute)); err != nil {
				t.Fatal(err)
			}
		}
		i := p.tls
		i.mu.Lock()
		defer i.mu.Unlock()
		i.checkedAt = time.Time{}
	}
	check := func(step string) {
		t.Helper()
		for _, from := range nodes {
			for _, to := range nodes {
				look(from)
				look(to)
				eventually(t, "idle connections end", func() bool { return openConns(ports[from], to) == 0 })
				if _, err := ports[from].Call(withTimeout(t), to, "m", nil); err != nil {
					t.Errorf("%s: Call from %s to %s = %v", step, from, to, err)
				}
			}
		}
	}
	check("old")
	for _, n := range nodes {
		write(t, files[n].CAFile, append(bytes.Clone(old.pem), young.pem...))
		check("both for " + n)
	}
	for _, n := range nodes {
		cert, key := young.issue(t, time.Time{}, "anabranch://retail/"+n)
		write(t, files[n].CertFile, cert)
		write(t, files[n].KeyFile, key)
		check("young certificate for " + n)
	}
	for _, n := range nodes {
		write(t, files[n].CAFile, young.pem)
		check("young for " + n)
	}
	c := tls.Client(connect(t, ports["a"]), &tls.Config{InsecureSkipVerify: true, VerifyConnection: func(s tls.ConnectionState) error {
		return s.PeerCertificates[0].CheckSignatureFrom(young.cert)
	}})
	if err := c.Handshake(); err != nil {
		t.Errorf("in the end: %v", err)
	}
}
