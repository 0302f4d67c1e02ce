package registry

import (
	"crypto/tls"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sr"

	"anabranch.dev/internal/lib/reload"
)

// Config says how to reach a registry. Only URLs is required. The files are read for each
// schema, so they may be replaced while a node runs.
type Config struct {
	URLs               []string // of the same registry; all are asked at once
	User, PasswordFile string   // a basic login
	TokenFile          string   // a bearer token instead
	CAFile             string   // default: the system's authorities
	CertFile, KeyFile  string   // the client's certificate

	// MaxLag is how long a replica of the registry may take to learn of a schema. The default is 8 seconds.
	MaxLag time.Duration
}

// Validate reports every fault, without reading the files.
func (c Config) Validate() error {
	var faults []error
	refuseIf := func(isFault bool, text string) {
		if isFault {
			faults = append(faults, errors.New("schema_registry"+text))
		}
	}
	refuseIf(len(c.URLs) == 0, ".urls is missing")
	for _, s := range c.URLs {
		u, err := url.Parse(s)
		refuseIf(err != nil || u.Host == "" || u.User != nil || u.Scheme != "http" && u.Scheme != "https",
			".urls: want http://HOST:PORT or https://HOST:PORT, without user or password")
	}
	refuseIf((c.User == "") != (c.PasswordFile == ""), ": user and password_file must be set together")
	refuseIf(c.User != "" && c.TokenFile != "", ": set user or token_file, not both")
	refuseIf((c.CertFile == "") != (c.KeyFile == ""), ".tls: cert_file and key_file must be set together")
	return errors.Join(faults...)
}

const requestTimeout = 5 * time.Second

// openClients returns the clients for one download: of Confluent's API, and of Apicurio's own.
// Downloads are rare, so no connection outlives one.
func (c Config) openClients(address string) (confluent, apicurio *sr.Client, closeClients func(), err error) {
	conf, err := c.loadTLS()
	if err != nil {
		return nil, nil, nil, err
	}
	t := &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: conf, TLSHandshakeTimeout: requestTimeout}
	web := &http.Client{Transport: limitedTransport{t}, Timeout: requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}
	confluent, err = sr.NewClient(sr.URLs(address), sr.HTTPClient(web), sr.PreReq(c.addLogin), sr.UserAgent("anabranch"))
	if err != nil {
		return nil, nil, nil, err
	}
	apicurio, err = sr.NewClient(sr.URLs(findApicurioURL(address)), sr.HTTPClient(web), sr.UserAgent("anabranch"), sr.PreReq(func(r *http.Request) error {
		r.Header.Set("Accept", "*/*")
		r.Header.Del("Content-Type")
		return c.addLogin(r)
	}))
	return confluent, apicurio, t.CloseIdleConnections, err
}

func (c Config) checkFiles() error {
	_, err := c.loadTLS()
	return errors.Join(err, c.addLogin(&http.Request{Header: http.Header{}}))
}

func (c Config) addLogin(r *http.Request) error {
	if c.PasswordFile != "" {
		password, err := os.ReadFile(c.PasswordFile)
		if err != nil {
			return fmt.Errorf("schema_registry.password_file: %w", err)
		}
		r.SetBasicAuth(c.User, strings.TrimRight(string(password), "\r\n"))
	}
	if c.TokenFile != "" {
		token, err := os.ReadFile(c.TokenFile)
		if err != nil {
			return fmt.Errorf("schema_registry.token_file: %w", err)
		}
		r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(string(token)))
	}
	return nil
}

func (c Config) loadTLS() (*tls.Config, error) {
	conf := &tls.Config{MinVersion: tls.VersionTLS12}
	if c.CAFile != "" {
		pool, err := reload.ReadAuthorities(c.CAFile)
		if err != nil {
			return nil, fmt.Errorf("schema_registry.tls.ca_file: %w", err)
		}
		conf.RootCAs = pool
	}
	if c.CertFile != "" {
		cert, err := tls.LoadX509KeyPair(c.CertFile, c.KeyFile)
		if err != nil {
			return nil, fmt.Errorf("schema_registry.tls.cert_file: %w", err)
		}
		conf.Certificates = []tls.Certificate{cert}
	}
	return conf, nil
}

// limitedTransport limits the size of answers.
type limitedTransport struct{ inner http.RoundTripper }

func (t limitedTransport) RoundTrip(r *http.Request) (*http.Response, error) {
	answer, err := t.inner.RoundTrip(r)
	if err == nil {
		answer.Body = http.MaxBytesReader(nil, answer.Body, 4*maxSchemaBytes) // JSON's escapes take room
	}
	return answer, err
}
