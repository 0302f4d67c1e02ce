package s3

import (
	"cmp"
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"
	"github.com/minio/minio-go/v7/pkg/s3utils"

	"anabranch.dev/internal/lib/reload"
	"anabranch.dev/internal/lib/secretfile"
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
	// Addressing is "virtual" to put the bucket's name into the host name, or "path" to put it into the path.
	// Default: virtual for Amazon, Google and Alibaba, and path for other servers.
	Addressing string
	// Encryption is the server-side encryption of new objects: "AES256" or "aws:kms". Default: the bucket's.
	Encryption string
	// KMSKeyID is the key for "aws:kms". Default: the server's.
	KMSKeyID string
}

var bucketLookups = map[string]minio.BucketLookupType{
	"":        minio.BucketLookupAuto,
	"virtual": minio.BucketLookupDNS,
	"path":    minio.BucketLookupPath,
}

// Validate reports every fault that shows without reading a file.
func (c Config) Validate() error {
	var faults []error
	if c.Endpoint != "" {
		_, err := c.parseEndpoint(c.Endpoint)
		faults = append(faults, err)
	}
	if c.CAFile != "" && strings.HasPrefix(c.Endpoint, "http://") {
		faults = append(faults, errors.New("a CA file needs an endpoint with https"))
	}
	if c.UseRole && c.CredentialsFile != "" {
		faults = append(faults, errors.New("use either a credentials file or a role, not both"))
	}
	if _, ok := bucketLookups[c.Addressing]; !ok {
		faults = append(faults, fmt.Errorf("the addressing style is %q; want virtual or path", c.Addressing))
	}
	_, err := c.buildEncryption()
	return errors.Join(append(faults, err)...)
}

// buildEncryption returns nil if requests should not ask for encryption.
func (c Config) buildEncryption() (encrypt.ServerSide, error) {
	switch {
	case c.Encryption == "aws:kms":
		return encrypt.NewSSEKMS(c.KMSKeyID, nil)
	case c.KMSKeyID != "":
		return nil, errors.New("a KMS key needs the server-side encryption aws:kms")
	case c.Encryption == "AES256":
		return encrypt.NewSSE(), nil
	case c.Encryption != "":
		return nil, fmt.Errorf("the server-side encryption is %q; want AES256 or aws:kms", c.Encryption)
	}
	return nil, nil
}

func (c Config) parseEndpoint(text string) (*url.URL, error) {
	u, err := url.Parse(text)
	isHTTP := err == nil && (u.Scheme == "http" || u.Scheme == "https")
	if !isHTTP || u.Host == "" || strings.TrimSuffix(text, "/") != u.Scheme+"://"+u.Host {
		return nil, errors.New("the endpoint must be https://host[:port] or http://host[:port]")
	}
	if c.Addressing == "virtual" && net.ParseIP(u.Hostname()) != nil {
		return nil, errors.New("virtual-host addressing needs an endpoint with a host name, not an IP address")
	}
	return u, nil
}

func (c Config) openClient(bucket string, transport http.RoundTripper) (*minio.Core, error) {
	explicit := cmp.Or(c.Endpoint, os.Getenv("AWS_ENDPOINT_URL_S3"), os.Getenv("AWS_ENDPOINT_URL"))
	endpoint, err := c.parseEndpoint(cmp.Or(explicit, "https://s3.amazonaws.com"))
	if err != nil {
		return nil, err
	}
	creds, err := c.openCredentials()
	if err != nil {
		return nil, err
	}
	region := cmp.Or(c.Region, os.Getenv("AWS_REGION"), os.Getenv("AWS_DEFAULT_REGION"))
	client, err := minio.NewCore(endpoint.Host, &minio.Options{
		Creds:        creds,
		Secure:       endpoint.Scheme == "https",
		Transport:    transport,
		Region:       region,
		BucketLookup: bucketLookups[c.Addressing],
		MaxRetries:   4, // enough for a passing refusal, and the cause of a lasting one shows before the timeout
	})
	if err != nil {
		return nil, err
	}
	// The library would replace any of Amazon's endpoints by its dual-stack twin, which a firewall or private DNS
	// may not know.
	client.SetS3EnableDualstack(explicit == "" || strings.Contains(endpoint.Host, "dualstack."))
	// The library also sends a region that it does not know to us-east-1. This setting is its only way to keep a
	// host as it is, and does not work for a bucket whose name has a dot.
	hostRegion := s3utils.GetRegionFromURL(*endpoint)
	if hostRegion != "" && hostRegion == cmp.Or(region, hostRegion) && !strings.Contains(bucket, ".") {
		client.SetS3TransferAccelerate(endpoint.Host)
	}
	return client, nil
}

func (c Config) openTransport() (*http.Transport, error) {
	transport, err := minio.DefaultTransport(true)
	if err != nil {
		return nil, err
	}
	transport.MaxIdleConnsPerHost = 64 // a restore reads ahead in every group
	if c.CAFile != "" {
		transport.TLSClientConfig.RootCAs, err = reload.ReadAuthorities(c.CAFile)
	}
	return transport, err
}

func (c Config) openCredentials() (*credentials.Credentials, error) {
	if c.UseRole {
		// The role's service has a client of its own, because the bucket's CA did not sign its certificate.
		return credentials.New(&credentials.IAM{Client: &http.Client{Timeout: 10 * time.Second}, Region: c.Region}), nil
	}
	if c.CredentialsFile == "" {
		if os.Getenv("AWS_ACCESS_KEY_ID") == "" || os.Getenv("AWS_SECRET_ACCESS_KEY") == "" {
			return nil, errors.New("no credentials for S3: specify a credentials file, use a role, " +
				"or set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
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
	keys, err := secretfile.ReadAWSProfile(string(f))
	return credentials.Value{
		AccessKeyID:     keys.AccessKeyID,
		SecretAccessKey: keys.SecretAccessKey,
		SessionToken:    keys.SessionToken,
		SignerType:      credentials.SignatureV4,
	}, err
}
