package kafka

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"strings"
	"testing"
)

// presigned is a GET request with Signature Version 4 in its query.
type presigned struct{ host, path, action, credential, date, expires, token, payload string }

var emptyPayload = fmt.Sprintf("%x", sha256.Sum256(nil))

// sign computes what a server expects. The client can't be given a vector's service and lifetime,
// so the vectors check this function, and this function checks the client.
func (p presigned) sign(secret string) string {
	query := url.Values{}
	for name, value := range map[string]string{"Action": p.action, "X-Amz-Algorithm": "AWS4-HMAC-SHA256", "X-Amz-Credential": p.credential,
		"X-Amz-Date": p.date, "X-Amz-Expires": p.expires, "X-Amz-Security-Token": p.token, "X-Amz-SignedHeaders": "host"} {
		if value != "" {
			query.Set(name, value)
		}
	}
	request := sha256.Sum256(fmt.Appendf(nil, "GET\n%s\n%s\nhost:%s\n\nhost\n%s", p.path, query.Encode(), p.host, p.payload))
	_, scope, _ := strings.Cut(p.credential, "/")
	key := []byte("AWS4" + secret)
	for _, part := range append(strings.Split(scope, "/"), fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", p.date, scope, request)) {
		mac := hmac.New(sha256.New, key)
		mac.Write([]byte(part))
		key = mac.Sum(nil)
	}
	return hex.EncodeToString(key)
}

func TestPublishedSignatures(t *testing.T) {
	for _, c := range []struct {
		request      presigned
		secret, want string
	}{
		{ // the example of Amazon S3's reference, "Authenticating Requests: Using Query Parameters"
			presigned{host: "examplebucket.s3.amazonaws.com", path: "/test.txt", credential: "AKIAIOSFODNN7EXAMPLE/20130524/us-east-1/s3/aws4_request",
				date: "20130524T000000Z", expires: "86400", payload: "UNSIGNED-PAYLOAD"},
			"wJalrXUtnFEMI/K7MDENG/bPxRfiCYEXAMPLEKEY", "aeeed9bbccd4d02ee5c0109b86d86835f995330da4c265957d157751f604d404",
		},
		{ // an MSK login signed by AWS's SDK, published by segmentio/kafka-go
			presigned{host: "localhost", path: "/", action: "kafka-cluster:Connect", credential: "ACCESS_KEY/20211014/us-east-1/kafka-cluster/aws4_request",
				date: "20211014T130500Z", expires: "300", payload: emptyPayload},
			"SECRET_KEY", "6b8d25f9b45b9c7db9da855a49112d80379224153a27fd279c305a5b7940d1a7",
		},
	} {
		if got := c.request.sign(c.secret); got != c.want {
			t.Errorf("signature for %s = %s; want %s", c.request.host, got, c.want)
		}
	}
}

// setAWSEnvironment also hides the machine's own credentials and endpoints from the test.
func setAWSEnvironment(t *testing.T, variables map[string]string) {
	for _, v := range os.Environ() {
		if name, _, _ := strings.Cut(v, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	t.Setenv("AWS_REGION", "eu-west-1")
	for name, value := range variables {
		t.Setenv("AWS_"+name, value)
	}
}

func TestAWSLogins(t *testing.T) {
	issuer := serveIssuer(t, func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.Method == http.MethodGet && r.Header.Get("Authorization") == "of-the-pod":
			fmt.Fprint(w, `{"AccessKeyId":"KEY","SecretAccessKey":"secret","Token":"a+b/c=","Expiration":"2100-01-01T00:00:00Z"}`)
		case r.PostFormValue("Action") == "AssumeRoleWithWebIdentity" && r.PostFormValue("WebIdentityToken") == "of-the-pod" && r.PostFormValue("RoleArn") == "role":
			fmt.Fprint(w, `<AssumeRoleWithWebIdentityResponse xmlns="https://sts.amazonaws.com/doc/2011-06-15/"><AssumeRoleWithWebIdentityResult>
<Credentials><SessionToken>a+b/c=</SessionToken><SecretAccessKey>secret</SecretAccessKey><Expiration>2100-01-01T00:00:00Z</Expiration>
<AccessKeyId>KEY</AccessKeyId></Credentials></AssumeRoleWithWebIdentityResult></AssumeRoleWithWebIdentityResponse>`)
		default:
			w.WriteHeader(http.StatusForbidden)
		}
	})
	const keys = "aws_access_key_id = KEY # new\r\naws_secret_access_key=secret\r\naws_session_token = a+b/c=\r\n"
	token := writeSecret(t, "of-the-pod\n")
	for name, c := range map[string]struct {
		file string
		env  map[string]string
	}{
		"file":         {writeSecret(t, "[default]\r\n"+keys), map[string]string{"ACCESS_KEY_ID": "OTHER"}},
		"profile":      {"", map[string]string{"PROFILE": "shop", "SHARED_CREDENTIALS_FILE": writeSecret(t, "[shop]\n"+keys+"[default]\naws_access_key_id=OTHER")}},
		"environment":  {"", map[string]string{"ACCESS_KEY_ID": "KEY", "SECRET_ACCESS_KEY": "secret", "SESSION_TOKEN": "a+b/c="}},
		"web identity": {"", map[string]string{"WEB_IDENTITY_TOKEN_FILE": token, "ROLE_ARN": "role", "ENDPOINT_URL_STS": issuer}},
		"pod identity": {"", map[string]string{"CONTAINER_AUTHORIZATION_TOKEN_FILE": token, "CONTAINER_CREDENTIALS_FULL_URI": issuer}},
	} {
		t.Run(name, func(t *testing.T) {
			setAWSEnvironment(t, c.env)
			var got map[string]string
			login := captureLogin(t, &SASL{Mechanism: MechanismAWSMSKIAM, AWS: &AWS{CredentialsFile: c.file}}, `{"version":"2020_10_22"}`)
			if err := json.Unmarshal([]byte(login), &got); err != nil {
				t.Fatal(err)
			}
			date := got["x-amz-date"]
			want := presigned{host: "127.0.0.1", path: "/", action: "kafka-cluster:Connect", date: date, expires: got["x-amz-expires"],
				credential: fmt.Sprintf("KEY/%.8s/eu-west-1/kafka-cluster/aws4_request", date), token: "a+b/c=", payload: emptyPayload}.sign("secret")
			if got["x-amz-signature"] != want {
				t.Errorf("login = %s; want the signature %s", login, want)
			}
		})
	}
}

func TestAWSWithoutCredentials(t *testing.T) {
	for want, env := range map[string]map[string]string{
		"no credentials":        nil,
		"AWS_SECRET_ACCESS_KEY": {"ACCESS_KEY_ID": "KEY"},
		"AWS_ENDPOINT_URL_STS":  {"WEB_IDENTITY_TOKEN_FILE": writeSecret(t, "token"), "ROLE_ARN": "role"},
		"profile default of":    {"SHARED_CREDENTIALS_FILE": writeSecret(t, "[other]")},
	} {
		setAWSEnvironment(t, env)
		_, err := new(AWS).loadMechanism(slog.Default())
		wantErrorText(t, err, want)
	}
}

func TestAWSCredentialsFiles(t *testing.T) {
	setAWSEnvironment(t, nil)
	for _, text := range []string{
		"aws_access_key_id = KEY\naws_secret_access_key = secret\n",
		"[default]\naws_access_key_id = KEY#new\naws_secret_access_key = secret;new\naws_session_token = # none\n",
		"aws_session_token = stray\n[default]\naws_access_key_id = KEY\naws_secret_access_key = secret\n",
	} {
		got, err := readProfile(writeSecret(t, text))
		if err != nil || got.AccessKey != "KEY" || got.SecretKey != "secret" || got.SessionToken != "" {
			t.Errorf("readProfile(%q) = %+v, %v; want KEY and secret", text, got, err)
		}
	}
}
