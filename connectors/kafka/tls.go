package kafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"log/slog"
	"net"
	"sync"

	"anabranch.dev/internal/lib/reload"
)

// tlsFiles are shared by the clients of one [TLS], so that a new leader can connect while a file is half written.
type tlsFiles struct {
	mu          sync.Mutex // guards the opening of what follows
	authorities *reload.Value[*x509.CertPool]
	certificate *reload.Value[*tls.Certificate]
}

// openFiles reads the files that no earlier client has read.
func (t *TLS) openFiles(log *slog.Logger) (err error) {
	f := &t.files
	f.mu.Lock()
	defer f.mu.Unlock()
	if t.CAFile != "" && f.authorities == nil {
		f.authorities, err = reload.OpenAuthorities("kafka.tls.ca_file", t.CAFile, log)
	}
	if err == nil && t.CertFile != "" && f.certificate == nil {
		f.certificate, err = reload.OpenCertificate("kafka.tls.cert_file", t.CertFile, t.KeyFile, log)
	}
	return err
}

// CheckFiles reads again the files that a client has opened, and says why one is not in use, if so.
func (t *TLS) CheckFiles() error {
	f := &t.files
	f.mu.Lock()
	defer f.mu.Unlock()
	return cmp.Or(f.authorities.Check(), f.certificate.Check())
}

// dialBroker looks at the files for each connection, because they are renewed while we run.
func (t *TLS) dialBroker(ctx context.Context, network, address string) (net.Conn, error) {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	conf := &tls.Config{MinVersion: tls.VersionTLS12, ServerName: cmp.Or(t.ServerName, host)}
	if authorities := t.files.authorities; authorities != nil {
		authorities.Refresh()
		conf.RootCAs = authorities.Current()
	}
	if certificate := t.files.certificate; certificate != nil {
		certificate.Refresh()
		conf.GetClientCertificate = func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return certificate.Current(), nil }
	}
	raw, err := brokerDialer.dialHost(ctx, network, address)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn := tls.Client(raw, conf)
	if err := conn.HandshakeContext(ctx); err != nil {
		raw.Close() // the handshake's error is the one to report
		return nil, err
	}
	return conn, nil
}
