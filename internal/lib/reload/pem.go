package reload

import (
	"bytes"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"time"
)

// OpenCertificate follows a certificate chain and its key. A pair that does not match, as between the
// writes of the two files, is a fault. So is a certificate that is not valid now, while the one in use is.
func OpenCertificate(setting, certFile, keyFile string, log *slog.Logger) (*Value[*tls.Certificate], error) {
	var inUse *x509.Certificate
	return Open(setting, []string{certFile, keyFile}, func(texts [][]byte) (*tls.Certificate, error) {
		cert, err := tls.X509KeyPair(texts[0], texts[1])
		switch {
		case err != nil:
			return nil, err
		case inUse != nil && isCutOff(texts[0]):
			return nil, fmt.Errorf("%s: %w", certFile, errCutOff)
		case inUse != nil && isValidNow(inUse) && !isValidNow(cert.Leaf):
			return nil, fmt.Errorf("%s is valid only from %v to %v", certFile, cert.Leaf.NotBefore, cert.Leaf.NotAfter)
		}
		inUse = cert.Leaf
		return &cert, nil
	}, log)
}

// OpenAuthorities follows a bundle of certificates to trust.
func OpenAuthorities(setting, file string, log *slog.Logger) (*Value[*x509.CertPool], error) {
	isOpen := false
	return Open(setting, []string{file}, func(texts [][]byte) (*x509.CertPool, error) {
		if isOpen && isCutOff(texts[0]) { // at the start, a part is better than nothing
			return nil, fmt.Errorf("%s: %w", file, errCutOff)
		}
		pool, err := parseAuthorities(file, texts[0])
		if err == nil {
			isOpen = true
		}
		return pool, err
	}, log)
}

// ReadAuthorities reads a bundle of certificates to trust once, and does not follow the file.
func ReadAuthorities(file string) (*x509.CertPool, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	return parseAuthorities(file, text)
}

func parseAuthorities(file string, text []byte) (*x509.CertPool, error) {
	pool := x509.NewCertPool()
	hasCertificate := pool.AppendCertsFromPEM(text)
	if !hasCertificate {
		return nil, fmt.Errorf("%s: the file contains no certificate", file)
	}
	return pool, nil
}

var errCutOff = errors.New("the last PEM block is truncated")

// isCutOff finds the half block that the standard library passes over in silence.
func isCutOff(text []byte) bool {
	for {
		block, rest := pem.Decode(text)
		if block == nil {
			return bytes.HasPrefix(rest, []byte("-")) || bytes.Contains(rest, []byte("-----BEGIN"))
		}
		text = rest
	}
}

func isValidNow(c *x509.Certificate) bool {
	now := time.Now()
	return !now.Before(c.NotBefore) && !now.After(c.NotAfter)
}
