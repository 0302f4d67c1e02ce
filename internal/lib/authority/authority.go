// Package authority creates a cluster's certificate authority and a certificate for each
// node, as PEM files in one directory that only their owner can read.
//
// It never overwrites a private key, and a certificate only to renew it. A missing
// certificate is issued for the existing key, so an interrupted run can be repeated.
//
// Start at [Open].
package authority

import (
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"
)

// Names of the authority's files. No node may be called Name.
const (
	Name     = "ca"
	CertFile = Name + ".pem"
	KeyFile  = Name + ".key"
)

const (
	lifetime = 10 * 365 * 24 * time.Hour
	// skew is how far a node's clock may be behind the one that signs.
	skew = time.Hour
)

// Authority signs certificates.
type Authority struct {
	Cert *x509.Certificate
	Made bool // created by this Open

	dir string
	key crypto.Signer
}

// Open reads the authority in dir, or creates one with the given name.
func Open(dir, name string) (*Authority, error) {
	a := &Authority{dir: dir}
	var err error
	a.Cert, err = readCertificate(a.filePath(CertFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	if a.Cert == nil {
		return a, a.createRoot(name)
	}
	if a.key, err = readKey(a.filePath(KeyFile)); errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%w: restore the CA's private key file, which is required to sign certificates", err)
	}
	switch {
	case err != nil:
		return nil, err
	case !a.Cert.IsCA:
		return nil, fmt.Errorf("%s is not a CA certificate", a.filePath(CertFile))
	case !keyMatches(a.key, a.Cert):
		return nil, fmt.Errorf("%s is not the key of %s", a.filePath(KeyFile), a.filePath(CertFile))
	case time.Now().After(a.Cert.NotAfter):
		return nil, fmt.Errorf("%s expired on %s: create a new CA in a new directory",
			a.filePath(CertFile), a.Cert.NotAfter.Format(time.DateOnly))
	}
	return a, nil
}

func (a *Authority) filePath(name string) string { return filepath.Join(a.dir, name) }

func (a *Authority) createRoot(name string) (err error) {
	if a.key, err = loadOrCreateKey(a.filePath(KeyFile)); err != nil {
		return err
	}
	now := time.Now()
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: now.Add(-skew), NotAfter: now.Add(lifetime),
		IsCA: true, BasicConstraintsValid: true, MaxPathLenZero: true, KeyUsage: x509.KeyUsageCertSign | x509.KeyUsageCRLSign}
	a.Made = true
	a.Cert, err = signCertificate(template, template, a.key.Public(), a.key)
	if err != nil {
		return err
	}
	return createPEM(a.filePath(CertFile), "CERTIFICATE", a.Cert.Raw)
}

func signCertificate(template, by *x509.Certificate, public crypto.PublicKey, key crypto.Signer) (*x509.Certificate, error) {
	der, err := x509.CreateCertificate(rand.Reader, template, by, public, key)
	if err != nil {
		return nil, err
	}
	return x509.ParseCertificate(der)
}

func loadOrCreateKey(path string) (crypto.Signer, error) {
	key, err := readKey(path)
	if !errors.Is(err, fs.ErrNotExist) {
		return key, err
	}
	// Browsers open the console and do not support Ed25519.
	made, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return nil, err
	}
	der, err := x509.MarshalPKCS8PrivateKey(made)
	if err != nil {
		return nil, err
	}
	return made, createPEM(path, "PRIVATE KEY", der)
}

func keyMatches(key crypto.Signer, cert *x509.Certificate) bool {
	public, ok := key.Public().(interface{ Equal(x crypto.PublicKey) bool })
	return ok && public.Equal(cert.PublicKey)
}
