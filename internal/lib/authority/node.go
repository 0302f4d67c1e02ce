package authority

import (
	"crypto"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/url"
	"slices"
	"time"
)

// Node is the subject of a certificate.
type Node struct {
	Name string   // of its files
	URI  *url.URL // its identity towards other nodes
	// Hosts are the names and IP addresses that clients use. localhost is always added.
	Hosts []string
}

// IssueCertificate returns a node's certificate and whether this call created it. With
// renew, an existing one is replaced, keeping its key and, if n names none, its hosts. No
// certificate outlives the authority.
func (a *Authority) IssueCertificate(n Node, validity time.Duration, renew bool) (cert *x509.Certificate, made bool, err error) {
	path := a.filePath(n.Name + ".pem")
	old, err := readCertificate(path)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, false, err
	}
	if old == nil {
		key, err := loadOrCreateKey(a.filePath(n.Name + ".key"))
		if err != nil {
			return nil, false, err
		}
		if cert, err = a.signNode(n, key.Public(), validity); err != nil {
			return nil, false, err
		}
		return cert, true, createPEM(path, "CERTIFICATE", cert.Raw)
	}
	key, err := readKey(a.filePath(n.Name + ".key"))
	if err != nil {
		return nil, false, err
	}
	if err := a.checkOwnership(n, old, key); err != nil {
		return nil, false, fmt.Errorf("%s: %w", path, err)
	}
	if !renew {
		return old, false, checkHosts(path, old, n.Hosts)
	}
	if len(n.Hosts) == 0 {
		n.Hosts = hostsOf(old)
	}
	if cert, err = a.signNode(n, key.Public(), validity); err != nil {
		return nil, false, err
	}
	return cert, true, replacePEM(path, "CERTIFICATE", cert.Raw)
}

func (a *Authority) signNode(n Node, public crypto.PublicKey, validity time.Duration) (*x509.Certificate, error) {
	now := time.Now()
	template := &x509.Certificate{Subject: pkix.Name{CommonName: n.Name}, NotBefore: now.Add(-skew), NotAfter: now.Add(validity),
		URIs: []*url.URL{n.URI}, KeyUsage: x509.KeyUsageDigitalSignature,
		ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth}}
	if template.NotAfter.After(a.Cert.NotAfter) {
		template.NotAfter = a.Cert.NotAfter
	}
	for _, host := range append([]string{"localhost", "127.0.0.1", "::1"}, n.Hosts...) {
		ip := net.ParseIP(host)
		switch {
		case ip == nil && !slices.Contains(template.DNSNames, host):
			template.DNSNames = append(template.DNSNames, host)
		case ip != nil && !slices.ContainsFunc(template.IPAddresses, ip.Equal):
			template.IPAddresses = append(template.IPAddresses, ip)
		}
	}
	return signCertificate(template, a.Cert, public, a.key)
}

// checkOwnership checks that this authority issued cert for the node and key.
func (a *Authority) checkOwnership(n Node, cert *x509.Certificate, key crypto.Signer) error {
	switch {
	case cert.CheckSignatureFrom(a.Cert) != nil:
		return fmt.Errorf("the certificate is not signed by %s", a.filePath(CertFile))
	case len(cert.URIs) != 1 || cert.URIs[0].String() != n.URI.String():
		return fmt.Errorf("the certificate was issued for %v, not for %s", cert.URIs, n.URI)
	case !keyMatches(key, cert):
		return fmt.Errorf("%s is not the certificate's private key", a.filePath(n.Name+".key"))
	}
	return nil
}

// checkHosts checks that an existing certificate is valid for all hosts.
func checkHosts(path string, cert *x509.Certificate, hosts []string) error {
	for _, host := range hosts {
		if err := cert.VerifyHostname(host); err != nil {
			return fmt.Errorf("%s already exists, but is not valid for %s: reissue it with --renew", path, host)
		}
	}
	return nil
}

func hostsOf(cert *x509.Certificate) []string {
	hosts := slices.Clone(cert.DNSNames)
	for _, ip := range cert.IPAddresses {
		hosts = append(hosts, ip.String())
	}
	return hosts
}
