package signin

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"

	"anabranch.dev/internal/lib/reload"
)

const maxAnswerBytes = 1 << 20

// newClient returns the client for the provider. It follows no redirect, which could carry a secret elsewhere.
func newClient(authorities *reload.Value[*x509.CertPool]) *http.Client {
	refuseRedirect := func(*http.Request, []*http.Request) error { return errors.New("redirects are not followed") }
	return &http.Client{Transport: transport{authorities}, CheckRedirect: refuseRedirect}
}

// transport connects anew for each request, with the authorities of that moment. Requests are rare.
type transport struct {
	authorities *reload.Value[*x509.CertPool] // nil: the system's
}

func (t transport) RoundTrip(r *http.Request) (*http.Response, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12}
	if t.authorities != nil {
		t.authorities.Refresh()
		conf.RootCAs = t.authorities.Current()
	}
	once := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: conf, TLSHandshakeTimeout: providerTimeout, DisableKeepAlives: true}
	defer once.CloseIdleConnections() // also ends a dial that the request has given up
	answer, err := once.RoundTrip(r)
	if err != nil {
		return nil, err
	}
	return screenResponse(r, answer)
}

// screenResponse bounds the body of a response, and turns a failed GET into an error.
func screenResponse(r *http.Request, answer *http.Response) (*http.Response, error) {
	if r.Method == http.MethodGet && answer.StatusCode != http.StatusOK { // the library would quote the whole error page
		return nil, errors.Join(statusError(answer.StatusCode), answer.Body.Close())
	}
	answer.Body = http.MaxBytesReader(nil, answer.Body, maxAnswerBytes)
	return answer, nil
}

// statusError is the status of a response other than 200.
type statusError int

func (s statusError) Error() string {
	return fmt.Sprintf("the response is %d %s", int(s), http.StatusText(int(s)))
}
