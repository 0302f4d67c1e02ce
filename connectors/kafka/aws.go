package kafka

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/aws"

	"anabranch.dev/internal/lib/secretfile"
)

// AWS says where the credentials of AWS_MSK_IAM come from: a file, or else what AWS's own
// environment variables name. No address is ever assumed, so a node can't act under its
// machine's role by accident. It must not be copied after use.
type AWS struct {
	// CredentialsFile has the format of ~/.aws/credentials. It is read for each login.
	CredentialsFile string

	cache credentialCache[aws.Auth]
}

// awsSource returns the credentials for one login.
type awsSource = func(context.Context) (aws.Auth, error)

func (a *AWS) loadMechanism(log *slog.Logger) (sasl.Mechanism, error) {
	source, err := a.chooseSource(log)
	if err != nil {
		return nil, fmt.Errorf("kafka.sasl: %s: %w", MechanismAWSMSKIAM, err)
	}
	return aws.ManagedStreamingIAM(source), nil
}

func (a *AWS) chooseSource(log *slog.Logger) (awsSource, error) {
	switch {
	case a.CredentialsFile != "":
		return openProfile(a.CredentialsFile)
	case os.Getenv("AWS_ACCESS_KEY_ID") != "":
		auth, err := checkKeys("the environment",
			os.Getenv("AWS_ACCESS_KEY_ID"), os.Getenv("AWS_SECRET_ACCESS_KEY"), os.Getenv("AWS_SESSION_TOKEN"))
		return func(context.Context) (aws.Auth, error) { return auth, nil }, err
	case os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE") != "":
		if os.Getenv("AWS_ROLE_ARN") == "" || os.Getenv("AWS_ENDPOINT_URL_STS") == "" {
			return nil, errors.New("AWS_WEB_IDENTITY_TOKEN_FILE needs AWS_ROLE_ARN and AWS_ENDPOINT_URL_STS, such as https://sts.REGION.amazonaws.com")
		}
		return func(ctx context.Context) (aws.Auth, error) { return a.cache.getOrRenew(ctx, log, assumeRole) }, nil
	case os.Getenv("AWS_SHARED_CREDENTIALS_FILE") != "":
		return openProfile(os.Getenv("AWS_SHARED_CREDENTIALS_FILE"))
	case os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != "":
		return func(ctx context.Context) (aws.Auth, error) { return a.cache.getOrRenew(ctx, log, fetchContainerKeys) }, nil
	}
	return nil, errors.New("no credentials: set credentials_file, AWS_ACCESS_KEY_ID, AWS_WEB_IDENTITY_TOKEN_FILE or " +
		"AWS_CONTAINER_CREDENTIALS_FULL_URI; instance metadata is never queried")
}

// openProfile also reads the file now, so that a fault shows at the start.
func openProfile(path string) (awsSource, error) {
	_, err := readProfile(path)
	return func(context.Context) (aws.Auth, error) { return readProfile(path) }, err
}

func readProfile(path string) (aws.Auth, error) {
	keys, err := secretfile.ReadAWSProfile(path)
	if err != nil {
		return aws.Auth{}, err
	}
	// Keys issued by AWS contain neither # nor ;, so here a comment needs no space before it.
	trim := func(value string) string { return value[:strings.IndexAny(value+"#", "#;")] }
	return checkKeys(path, trim(keys.AccessKeyID), trim(keys.SecretAccessKey), trim(keys.SessionToken))
}

func checkKeys(where, id, secret, token string) (aws.Auth, error) {
	if id == "" || secret == "" {
		return aws.Auth{}, fmt.Errorf("%s is missing AWS_ACCESS_KEY_ID or AWS_SECRET_ACCESS_KEY", where)
	}
	return aws.Auth{AccessKey: id, SecretKey: secret, SessionToken: token}, nil
}

// assumeRole trades a service account's token for a role's keys.
func assumeRole(ctx context.Context) (aws.Auth, time.Time, error) {
	token, err := readToken("AWS_WEB_IDENTITY_TOKEN_FILE", os.Getenv("AWS_WEB_IDENTITY_TOKEN_FILE"))
	if err != nil {
		return aws.Auth{}, time.Time{}, err
	}
	return fetchKeys(ctx, issuerRequest{url: os.Getenv("AWS_ENDPOINT_URL_STS"), unmarshal: xml.Unmarshal, form: url.Values{
		"Action": {"AssumeRoleWithWebIdentity"}, "Version": {"2011-06-15"},
		"RoleArn": {os.Getenv("AWS_ROLE_ARN")}, "WebIdentityToken": {token},
		// The name is part of the principal, which must not change when a connection logs in again.
		"RoleSessionName": {cmp.Or(os.Getenv("AWS_ROLE_SESSION_NAME"), "anabranch")},
	}})
}

func fetchContainerKeys(ctx context.Context) (auth aws.Auth, expires time.Time, err error) {
	token := os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN")
	if path := os.Getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); path != "" {
		if token, err = readToken("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE", path); err != nil {
			return auth, expires, err
		}
	}
	return fetchKeys(ctx, issuerRequest{url: os.Getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"), authorization: token, unmarshal: json.Unmarshal})
}

// fetchKeys understands the JSON of a container's agent and the XML of STS.
func fetchKeys(ctx context.Context, q issuerRequest) (aws.Auth, time.Time, error) {
	var keys struct {
		AccessKeyID     string    `xml:"AssumeRoleWithWebIdentityResult>Credentials>AccessKeyId"`
		SecretAccessKey string    `xml:"AssumeRoleWithWebIdentityResult>Credentials>SecretAccessKey"`
		Token           string    `xml:"AssumeRoleWithWebIdentityResult>Credentials>SessionToken"`
		Expiration      time.Time `xml:"AssumeRoleWithWebIdentityResult>Credentials>Expiration"`
	}
	err := q.fetchAnswer(ctx, &keys)
	if err == nil && (keys.AccessKeyID == "" || keys.SecretAccessKey == "") {
		err = errors.New("the response has no keys: AccessKeyId or SecretAccessKey is missing")
	}
	if err != nil {
		return aws.Auth{}, time.Time{}, fmt.Errorf("get AWS credentials: %w", err)
	}
	return aws.Auth{AccessKey: keys.AccessKeyID, SecretKey: keys.SecretAccessKey, SessionToken: keys.Token}, keys.Expiration, nil
}
