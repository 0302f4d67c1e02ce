package transport

import (
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// bearerTransport sends the token to the addresses that the user named, and never to one
// that a response names or redirects to.
type bearerTransport struct {
	token string
	named []string
	next  http.RoundTripper
}

// RoundTrip implements http.RoundTripper.
func (b *bearerTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	if b.isNamed(r.URL) {
		r = r.Clone(r.Context())
		r.Header.Set("Authorization", "Bearer "+b.token)
	}
	return b.next.RoundTrip(r)
}

func (b *bearerTransport) isNamed(u *url.URL) bool {
	return slices.ContainsFunc(b.named, func(addr string) bool {
		named, err := url.Parse(baseURL(addr))
		return err == nil && originOf(named) == originOf(u)
	})
}

func baseURL(addr string) string {
	if !strings.Contains(addr, "://") {
		addr = "http://" + addr
	}
	return strings.TrimRight(addr, "/")
}

// originOf returns scheme, host and port in canonical form.
func originOf(u *url.URL) string {
	port := u.Port()
	if port == "" {
		port = map[string]string{"http": "80", "https": "443"}[u.Scheme]
	}
	return u.Scheme + "://" + net.JoinHostPort(strings.ToLower(u.Hostname()), port)
}
