package kafka

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync"
	"time"
)

// A credentialCache shares a short-lived credential among connections, of which a change of
// leader opens dozens.
type credentialCache[T any] struct {
	mu               sync.Mutex // guards what follows; held while renewing
	value            T
	err              error // of the last renewal
	renewAt, expires time.Time
}

const (
	credentialTimeout  = 5 * time.Second
	credentialRetry    = time.Second
	maxCredentialBytes = 1 << 20
)

// getOrRenew renews the credential at half its lifetime. The other half bridges an outage of
// its issuer.
func (c *credentialCache[T]) getOrRenew(ctx context.Context, log *slog.Logger, fetch func(context.Context) (T, time.Time, error)) (T, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !time.Now().Before(c.renewAt) {
		value, expires, err := fetch(ctx)
		switch now := time.Now(); {
		case err == nil:
			c.value, c.err, c.expires, c.renewAt = value, nil, expires, now.Add(expires.Sub(now)/2)
		case ctx.Err() != nil: // says nothing about the issuer
			return value, err
		default:
			if c.err == nil {
				log.Warn("cannot renew kafka credentials", "err", err)
			}
			c.err, c.renewAt = err, now.Add(max(credentialRetry, c.expires.Sub(now)/10))
		}
	}
	if time.Now().Before(c.expires) {
		return c.value, nil
	}
	return c.value, c.err
}

// issuerClient shows secrets to the configured address only: it follows no redirect, and uses a
// proxy only as a tunnel for TLS.
var issuerClient = &http.Client{
	Timeout:       credentialTimeout,
	CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	Transport: &http.Transport{DisableKeepAlives: true, Proxy: func(r *http.Request) (*url.URL, error) {
		if r.URL.Scheme != "https" {
			return nil, nil
		}
		return http.ProxyFromEnvironment(r)
	}},
}

// issuerRequest asks for a credential: by POST if there is a form, else by GET.
type issuerRequest struct {
	url, authorization string
	form               url.Values
	unmarshal          func([]byte, any) error
}

// fetchAnswer decodes the issuer's answer. Of a refusal it repeats only the code, because the
// rest may echo a secret.
func (q issuerRequest) fetchAnswer(ctx context.Context, answer any) error {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, q.url, strings.NewReader(q.form.Encode()))
	if err != nil {
		return err
	}
	if q.form != nil {
		req.Method = http.MethodPost
		req.Header.Set("Content-Type", "application/x-www-form-urlencoded")
	}
	if q.authorization != "" {
		req.Header.Set("Authorization", q.authorization)
	}
	resp, err := issuerClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(io.LimitReader(resp.Body, maxCredentialBytes))
	if resp.StatusCode != http.StatusOK {
		var refusal struct {
			Code string `json:"error" xml:"Error>Code"`
		}
		if q.unmarshal(body, &refusal) == nil && refusal.Code != "" {
			return fmt.Errorf("%s returned %s: %.100q", req.URL.Redacted(), resp.Status, refusal.Code)
		}
		return fmt.Errorf("%s returned %s", req.URL.Redacted(), resp.Status)
	}
	if err == nil {
		err = q.unmarshal(body, answer)
	}
	if err != nil {
		return fmt.Errorf("response from %s: %w", req.URL.Redacted(), err)
	}
	return nil
}

// readToken reads the file that a setting names.
func readToken(setting, path string) (string, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return "", fmt.Errorf("%s: %w", setting, err)
	}
	token := strings.TrimSpace(string(text))
	if token == "" {
		return "", fmt.Errorf("%s: %s is empty", setting, path)
	}
	return token, nil
}
