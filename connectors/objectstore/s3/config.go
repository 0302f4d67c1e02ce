package s3

import (
	"cmp"
	"crypto/x509"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"anabranch.dev/internal/secretfile"
)

// Config says how to reach a bucket. All of it is optional.
type Config struct {
	// Endpoint is the server, as https://host:port or http://host:port. Default: AWS_ENDPOINT_URL_S3,
	// AWS_ENDPOINT_URL, or else Amazon S3.
	Endpoint string
	// Region defaults to AWS_REGION or AWS_DEFAULT_REGION. Without any, the server is asked.
	Region string
	// CAFile holds the authorities to trust in place of the system's.
	CAFile string
	// CredentialsFile has the format of ~/.aws/credentials, and may be replaced at any time. Default: the
	// variables AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and AWS_SESSION_TOKEN.
	CredentialsFile string
	// UseRole takes credentials from the role of the pod, task or instance. No metadata service is asked otherwise.
	UseRole bool
}

// Validate reports every fault that shows without reading a file.
func (c Config) Validate() error {
	var faults []error
	if c.Endpoint != "" {
		_, err := parseEndpoint(c.Endpoint)
		faults = append(faults, err)
	}
	if c.CAFile != "" && strings.HasPrefix(c.Endpoint, "http://") {
		faults = append(faults, errors.New("a CA file needs an endpoint with https"))
	}
	if c.UseRole && c.CredentialsFile != "" {
		faults = append(faults, errors.New("credentials come from a file or from a role, not from both"))
	}
	return errors.Join(faults...)
}

func parseEndpoint(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" || strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return nil, errors.New("the endpoint must be https://host[:port] or http://host[:port]")
	}
	return u, nil
}

func (c Config) openClient() (*minio.Core, error) {
	endpoint, err := parseEndpoint(cmp.Or(c.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"), "https://s3.amazonaws.com"))
	if err != nil {
		return nil, err
	}
	creds, err := c.openCredentials()
	if err != nil {
		return nil, err
	}
	transport, err := minio.DefaultTransport(true)
	if err != nil {
		return nil, err
	}
	transport.MaxIdleConnsPerHost = 64 // a restore reads ahead in every group
	if c.CAFile != "" {
		transport.TLSClientConfig.RootCAs, err = readAuthorities(c.CAFile)
		if err != nil {
			return nil, err
		}
	}
	return minio.NewCore(endpoint.Host, &minio.Options{
		Creds:      creds,
		Secure:     endpoint.Scheme == "https",
		Transport:  transport,
		Region:     cmp.Or(c.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION")),
		MaxRetries: 4, // enough for a passing refusal, and the cause of a lasting one shows before the timeout
	})
}

func readAuthorities(file string) (*x509.CertPool, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, err
	}
	pool := x509.NewCertPool()
	hasCertificate := pool.AppendCertsFromPEM(text)
	if !hasCertificate {
		return nil, fmt.Errorf("%s: no certificate in it", file)
	}
	return pool, nil
}

func (c Config) openCredentials() (*credentials.Credentials, error) {
	if c.UseRole {
		// The role's service has a client of its own, because the bucket's CA did not sign its certificate.
		return credentials.New(&credentials.IAM{Client: &http.Client{Timeout: 10 * time.Second}, Region: c.Region}), nil
	}
	if c.CredentialsFile == "" {
		if os.Getenv("AWS_ACCESS_KEY_ID") == "" || os.Getenv("AWS_SECRET_ACCESS_KEY") == "" {
			return nil, errors.New("no credentials for S3: name a credentials file, use a role, or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
		}
		return credentials.NewEnvAWS(), nil
	}
	if err := secretfile.Check(c.CredentialsFile); err != nil {
		return nil, err
	}
	file := credentialsFile(c.CredentialsFile)
	_, err := file.Retrieve()
	return credentials.New(file), err
}

// credentialsFile provides the keys in a file, which it reads for each request. The library's reader would
// run programs that the file names, and quote a faulty line with its secret.
type credentialsFile string

func (f credentialsFile) IsExpired() bool { return true }

func (f credentialsFile) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return f.Retrieve()
}

func (f credentialsFile) Retrieve() (credentials.Value, error) {
	text, err := os.ReadFile(string(f))
	if err != nil {
		return credentials.Value{}, err
	}
	wanted := "[" + cmp.Or(os.Getenv("AWS_PROFILE"), "default") + "]"
	section := wanted // a file needs no sections
	keys := map[string]string{}
	for line := range strings.Lines(string(text)) {
		key, value, _ := strings.Cut(line, "=")
		key = strings.TrimSpace(key)
		if strings.HasPrefix(key, "[") {
			section = key
		} else if section == wanted {
			keys[strings.ToLower(key)] = strings.TrimSpace(value)
		}
	}
	found := credentials.Value{
		AccessKeyID:     keys["aws_access_key_id"],
		SecretAccessKey: keys["aws_secret_access_key"],
		SessionToken:    keys["aws_session_token"],
		SignerType:      credentials.SignatureV4,
	}
	if found.AccessKeyID == "" || found.SecretAccessKey == "" {
		return credentials.Value{}, fmt.Errorf("%s: want aws_access_key_id and aws_secret_access_key under %s", f, wanted)
	}
	return found, nil
}
