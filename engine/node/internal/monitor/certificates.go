package monitor

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
	"time"

	"anabranch.dev/connectors"
	"anabranch.dev/engine/node/internal/config"
)

// Codes of alarms. They are a contract.
const (
	// Alarm (not critical): A configured certificate or CA certificate expires within 28 days, or has expired. See
	// docs/operate/runbooks.md#anabranchcertificateexpiring.
	codeCertificateExpiring = "certificate_expiring"
)

// expiryNotice is a little less than the 30 days that are usually left when a certificate is renewed automatically.
const expiryNotice = 28 * 24 * time.Hour

// expiry says when the file of one setting stops being of use.
type expiry struct {
	setting, file string
	cert          *x509.Certificate
	renewed       bool // this process has seen it replace one that ended sooner
}

// readExpiries returns the expiry of a section's certificate and of its authority, as far as it has them.
func readExpiries(files config.TLSFiles) (list []expiry, err error) {
	var chain []*x509.Certificate
	if files.Cert != "" {
		// A new certificate without its key is not put to use, so it must not end the alarm.
		if _, err := tls.LoadX509KeyPair(files.Cert, files.Key); err != nil {
			return nil, err
		}
		if chain, err = readCertificates(files.Cert); err != nil {
			return nil, err
		}
		list = append(list, expiry{setting: files.Section + ".cert_file", file: files.Cert, cert: slices.MinFunc(chain, compareEnds)})
	}
	if files.CA != "" {
		bundle, err := readCertificates(files.CA)
		if err != nil {
			return nil, err
		}
		list = append(list, expiry{setting: files.Section + ".ca_file", file: files.CA, cert: chooseAuthority(bundle, chain)})
	}
	return list, nil
}

// chooseAuthority returns the longest-lived authority that has signed the chain or, failing that, of all. A bundle
// may well hold old ones that nothing depends on.
func chooseAuthority(bundle, chain []*x509.Certificate) *x509.Certificate {
	var issuers []*x509.Certificate
	for _, ca := range bundle {
		isIssued := func(c *x509.Certificate) bool {
			return slices.Equal(c.RawIssuer, ca.RawSubject) && c.CheckSignatureFrom(ca) == nil
		}
		if slices.ContainsFunc(chain, isIssued) {
			issuers = append(issuers, ca)
		}
	}
	if len(issuers) == 0 {
		issuers = bundle
	}
	return slices.MaxFunc(issuers, compareEnds)
}

func compareEnds(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) }

// readCertificates passes over blocks that are no certificates, as a pool of authorities does.
func readCertificates(file string) (list []*x509.Certificate, err error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			list = append(list, cert)
		}
	}
	if len(list) == 0 {
		return nil, fmt.Errorf("%s contains no certificate", file)
	}
	return list, nil
}

// noteRenewal notes whether e renews what the same setting had before.
func (e *expiry) noteRenewal(before expiry) {
	order := compareEnds(e.cert, before.cert)
	e.renewed = order > 0 || order == 0 && before.renewed
}

func (e *expiry) listAlarms(now time.Time) []connectors.Alarm {
	notice := expiryNotice
	if e.renewed { // short-lived certificates are in order as long as something keeps replacing them
		notice = min(notice, e.cert.NotAfter.Sub(e.cert.NotBefore)/4)
	}
	left := e.cert.NotAfter.Sub(now)
	if left > notice {
		return nil
	}
	when := "has expired"
	if left > 0 {
		when = "expires in " + formatSpan(left)
	}
	return []connectors.Alarm{{Code: codeCertificateExpiring,
		Message: fmt.Sprintf("the certificate of %s %s, at %s: new connections fail from then on", e.setting, when, e.cert.NotAfter.UTC().Format(time.RFC3339)),
		Action:  fmt.Sprintf("renew %s: see docs/operate/runbooks.md, AnabranchCertificateExpiring", e.file)}}
}
