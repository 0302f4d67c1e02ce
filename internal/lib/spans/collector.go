package spans

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"

	collectorpb "go.opentelemetry.io/proto/slim/otlp/collector/trace/v1"
	commonpb "go.opentelemetry.io/proto/slim/otlp/common/v1"
	resourcepb "go.opentelemetry.io/proto/slim/otlp/resource/v1"
	tracepb "go.opentelemetry.io/proto/slim/otlp/trace/v1"
	"google.golang.org/protobuf/proto"
)

const (
	serviceName      = "anabranch"
	protobufType     = "application/x-protobuf"
	maxResponseBytes = 64 << 10
)

// collector is the client of an OTLP/HTTP endpoint.
type collector struct {
	url       string
	tokenFile string
	client    *http.Client
	resource  *resourcepb.Resource
}

func newCollector(cfg Config, origin Origin) (*collector, error) {
	u, err := url.Parse(cfg.Endpoint)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, errors.New("tracing.endpoint: want a URL such as http://collector:4318")
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = "/v1/traces"
	}
	roots, err := readRoots(cfg.CAFile)
	if err != nil {
		return nil, fmt.Errorf("tracing.ca_file: %w", err)
	}
	c := &collector{url: u.String(), tokenFile: cfg.TokenFile}
	c.client = &http.Client{
		Timeout:   sendTimeout,
		Transport: &http.Transport{Proxy: http.ProxyFromEnvironment, TLSClientConfig: &tls.Config{RootCAs: roots}},
		// A redirect can turn the POST into a GET, whose success would hide the loss of the spans.
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
	}
	c.resource = &resourcepb.Resource{Attributes: encodeAttributes(Text("service.name", serviceName),
		Text("service.namespace", origin.Cluster), Text("service.instance.id", origin.Node),
		Text("service.version", origin.Version))}
	if _, err := c.readToken(); err != nil {
		return nil, err
	}
	return c, nil
}

// readRoots returns nil, which stands for the system's CAs, if there is no file.
func readRoots(file string) (*x509.CertPool, error) {
	if file == "" {
		return nil, nil
	}
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(text) {
		return nil, fmt.Errorf("%s contains no PEM certificate", file)
	}
	return roots, nil
}

// readToken returns "" if no token is configured.
func (c *collector) readToken() (string, error) {
	if c.tokenFile == "" {
		return "", nil
	}
	text, err := os.ReadFile(c.tokenFile)
	if err != nil {
		return "", fmt.Errorf("tracing.token_file: %w", err)
	}
	words := strings.Fields(string(text))
	if len(words) != 1 {
		return "", fmt.Errorf("tracing.token_file: %s must contain one token and nothing else", c.tokenFile)
	}
	return words[0], nil
}

// sendSpans returns how many spans the collector has accepted, and an error unless that is all of them.
func (c *collector) sendSpans(ctx context.Context, batch []*Span) (accepted int, err error) {
	body, err := c.encodeRequest(batch)
	if err != nil {
		return 0, err
	}
	response, err := c.postRequest(ctx, body)
	if err != nil {
		return 0, err
	}
	if partial := response.GetPartialSuccess(); partial.GetRejectedSpans() > 0 {
		rejected := int(min(partial.GetRejectedSpans(), int64(len(batch))))
		return len(batch) - rejected, fmt.Errorf("the collector rejected %d of %d spans: %.200q",
			rejected, len(batch), partial.GetErrorMessage())
	}
	return len(batch), nil
}

func (c *collector) encodeRequest(batch []*Span) ([]byte, error) {
	scope := &tracepb.ScopeSpans{Scope: &commonpb.InstrumentationScope{Name: serviceName}}
	for _, s := range batch {
		encoded, err := encodeSpan(s)
		if err != nil {
			return nil, err
		}
		scope.Spans = append(scope.Spans, encoded)
	}
	return proto.Marshal(&collectorpb.ExportTraceServiceRequest{
		ResourceSpans: []*tracepb.ResourceSpans{{Resource: c.resource, ScopeSpans: []*tracepb.ScopeSpans{scope}}}})
}

func (c *collector) postRequest(ctx context.Context, body []byte) (*collectorpb.ExportTraceServiceResponse, error) {
	token, err := c.readToken()
	if err != nil {
		return nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, c.url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", protobufType)
	if token != "" {
		request.Header.Set("Authorization", "Bearer "+token)
	}
	response, err := c.client.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	if err != nil {
		return nil, fmt.Errorf("read the collector's response: %w", err)
	}
	if response.StatusCode/100 != 2 {
		return nil, fmt.Errorf("the collector responded with %s", response.Status)
	}
	result := new(collectorpb.ExportTraceServiceResponse)
	if response.Header.Get("Content-Type") != protobufType { // some services accept spans with an empty JSON object
		return result, nil
	}
	if err := proto.Unmarshal(text, result); err != nil {
		return nil, fmt.Errorf("decode the collector's response: %w", err)
	}
	return result, nil
}
