package peer

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"anabranch.dev/internal/lib/reload"
)

// credentialFiles are this node's TLS credentials, as package reload keeps them.
type credentialFiles struct {
	files         TLS
	cluster, node string
	value         *reload.Value[*credentials]

	mu        sync.Mutex // guards what follows
	checkedAt time.Time
}

// TLS names PEM files: the authority that signs the certificates of this
// cluster's nodes, and this node's own certificate and key. A certificate names
// its node by a URI of the form anabranch://CLUSTER/NODE among its subject
// alternative names. Files that change are read again for the next connection.
type TLS struct{ CAFile, CertFile, KeyFile string }

// reloadCheckEvery keeps a flood of connections from becoming one of reads.
const reloadCheckEvery = time.Second

// credentials are the parsed and verified content of the files.
type credentials struct {
	authority *x509.CertPool
	cert      tls.Certificate
	server    *tls.Config
	client    *tls.Config
}

// openCredentialFiles reads and checks the files.
func openCredentialFiles(files TLS, cluster, node string, log *slog.Logger) (f *credentialFiles, err error) {
	f = &credentialFiles{files: files, cluster: cluster, node: node, checkedAt: time.Now()}
	f.value, err = reload.Open("peer.tls", []string{files.CAFile, files.CertFile, files.KeyFile}, f.parseCredentials, log)
	if err != nil {
		return nil, err
	}
	return f, nil
}

// currentCredentials returns the credentials for a new connection.
func (f *credentialFiles) currentCredentials() *credentials {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Since(f.checkedAt) >= reloadCheckEvery {
		f.checkedAt = time.Now()
		f.value.Refresh()
	}
	return f.value.Current()
}

// CheckFiles reads the files of [TLS] again, and says why they are not in use, if so.
func (p *Port) CheckFiles() error {
	if p.tls == nil {
		return nil
	}
	return p.tls.value.Check()
}

// parseCredentials also checks that other nodes will accept the certificate.
func (f *credentialFiles) parseCredentials(texts [][]byte) (*credentials, error) {
	authority, cert, key := texts[0], texts[1], texts[2]
	creds := &credentials{authority: x509.NewCertPool()}
	if err := creds.parseAuthority(authority); err != nil {
		return nil, fmt.Errorf("CA file %s: %w", f.files.CAFile, err)
	}
	var err error
	if creds.cert, err = tls.X509KeyPair(cert, key); err != nil {
		return nil, fmt.Errorf("certificate %s with key %s: %w", f.files.CertFile, f.files.KeyFile, err)
	}
	if err := f.checkOwnCert(creds); err != nil {
		return nil, fmt.Errorf("certificate %s: %w", f.files.CertFile, err)
	}
	creds.server = &tls.Config{MinVersion: tls.VersionTLS13, Certificates: []tls.Certificate{creds.cert},
		ClientAuth: tls.RequireAndVerifyClientCert, ClientCAs: creds.authority,
		SessionTicketsDisabled: true} // each connection shows its certificate
	creds.client = &tls.Config{MinVersion: tls.VersionTLS13,
		// Always present the certificate, so that the server can say what is wrong with it.
		GetClientCertificate: func(*tls.CertificateRequestInfo) (*tls.Certificate, error) { return &creds.cert, nil },
		InsecureSkipVerify:   true} // verifyServer checks the node instead of a host name
	return creds, nil
}

// checkOwnCert checks our own certificate as the others will.
func (f *credentialFiles) checkOwnCert(creds *credentials) error {
	chain := []*x509.Certificate{creds.cert.Leaf}
	for _, der := range creds.cert.Certificate[1:] {
		c, err := x509.ParseCertificate(der)
		if err != nil {
			return err
		}
		chain = append(chain, c)
	}
	node, err := nodeOfCert(creds.cert.Leaf, f.cluster)
	if err == nil && node != f.node {
		err = fmt.Errorf("certificate belongs to node %s, not %s", node, f.node)
	}
	return errors.Join(err, creds.verifyChain(chain, x509.ExtKeyUsageServerAuth), creds.verifyChain(chain, x509.ExtKeyUsageClientAuth))
}

// verifyChain checks a certificate, followed by its intermediates, against the authority.
func (creds *credentials) verifyChain(chain []*x509.Certificate, use x509.ExtKeyUsage) error {
	opts := x509.VerifyOptions{Roots: creds.authority, Intermediates: x509.NewCertPool(), KeyUsages: []x509.ExtKeyUsage{use}}
	for _, c := range chain[1:] {
		opts.Intermediates.AddCert(c)
	}
	_, err := chain[0].Verify(opts)
	return err
}

// parseAuthority reads all certificates of a file, and is stricter than the
// library: a bundle that is only half written must not count as the whole.
func (creds *credentials) parseAuthority(rest []byte) error {
	for n := 0; ; n++ {
		var block *pem.Block
		if block, rest = pem.Decode(rest); block == nil {
			switch {
			case bytes.Contains(rest, []byte("-----BEGIN")):
				return errors.New("PEM block is truncated")
			case n == 0:
				return errors.New("the file contains no PEM certificate")
			}
			return nil
		}
		if block.Type != "CERTIFICATE" {
			return fmt.Errorf("PEM block %d is a %s, want certificates only", n+1, block.Type)
		}
		c, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			return fmt.Errorf("PEM block %d: %w", n+1, err)
		}
		creds.authority.AddCert(c)
	}
}
