package location_test

import (
	"encoding/pem"
	"errors"
	"fmt"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"anabranch.dev/connectors/objectstore"
	"anabranch.dev/connectors/objectstore/location"
	"anabranch.dev/connectors/objectstore/s3"
	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/minioserver"
)

func TestFaultySettingsAreRefusedWithoutTheirSecrets(t *testing.T) {
	endpoint := "http://" + heldport.Take(t).Addr()
	t.Setenv("AWS_ACCESS_KEY_ID", "")
	faulty, public := filepath.Join(t.TempDir(), "faulty"), filepath.Join(t.TempDir(), "public")
	check(t, errors.Join(os.WriteFile(faulty, []byte("id:hush\n"), 0o600), os.WriteFile(public, nil, 0o600), os.Chmod(public, 0o644)))
	for _, c := range []struct {
		url  string
		s3   s3.Config
		want string
	}{
		{"", s3.Config{}, "must be a directory path"},
		{"s3:/bucket", s3.Config{}, "must be a directory path"},
		{"gs://bucket", s3.Config{}, "must be a directory path"},
		{"file://relative/path", s3.Config{}, "must be a directory path"},
		{"s3://id:hush@bucket", s3.Config{Endpoint: endpoint}, "must not contain credentials"},
		{"bucket/prefix", s3.Config{Endpoint: endpoint}, "is a directory"},
		{"s3://bucket", s3.Config{Endpoint: endpoint + "/bucket"}, "endpoint must be"},
		{"s3://bucket", s3.Config{Endpoint: endpoint, CAFile: public}, "needs an endpoint with https"},
		{"s3://bucket", s3.Config{Endpoint: endpoint}, "no credentials"},
		{"s3://bucket", s3.Config{Endpoint: endpoint, Addressing: "virtual"}, "not an IP address"},
		{"s3://bucket", s3.Config{Endpoint: endpoint, Encryption: "AES256", KMSKeyID: "key"}, "a KMS key needs"},
		{"s3://bucket", s3.Config{Endpoint: endpoint, CredentialsFile: faulty}, "want aws_access_key_id"},
		{"s3://bucket", s3.Config{Endpoint: endpoint, CredentialsFile: public}, "chmod 600"},
	} {
		_, err := location.Open(location.Config{URL: c.url, S3: c.s3})
		if text := fmt.Sprint(err); !strings.Contains(text, c.want) || strings.Contains(text, "hush") {
			t.Errorf("Open(%q, %+v) = %v; want %q", c.url, c.s3, err, c.want)
		}
	}
}

// An absent object makes a writer begin anew, so no other refusal may look like one.
func TestRefusalsOfS3(t *testing.T) {
	server := minioserver.Start(t)
	wantRefusal := func(s objectstore.Store, want string) {
		t.Helper()
		if _, err := s.Get(t.Context(), "a"); !strings.Contains(fmt.Sprint(err), want) || errors.Is(err, objectstore.ErrNotFound) {
			t.Errorf("Get = %v; want %s", err, want)
		}
	}
	config := server.Location("")
	wantRefusal(openStore(t, location.Config{URL: "s3://mistyped", S3: config.S3}), "NoSuchBucket")

	store := openStore(t, config)
	good, err := os.ReadFile(server.CredentialsFile)
	check(t, err)
	bad := strings.Replace(string(good), minioserver.SecretKey, "outdated", 1)
	check(t, os.WriteFile(server.CredentialsFile, []byte(bad), 0o600))
	wantRefusal(store, "SignatureDoesNotMatch")
	t.Setenv("AWS_PROFILE", "")
	check(t, os.WriteFile(server.CredentialsFile, fmt.Appendf(nil, "[default]\n%s[other]\n%s", good, bad), 0o600))
	check(t, store.Put(t.Context(), "a", []byte("kept")))

	server.Kill()
	wantRefusal(store, "connection refused")
	server.Restart()
	_, err = store.Get(t.Context(), "a")
	check(t, err)

	target, err := url.Parse(server.Endpoint)
	check(t, err)
	front := httptest.NewTLSServer(httputil.NewSingleHostReverseProxy(target))
	defer front.Close()
	t.Setenv("AWS_ACCESS_KEY_ID", minioserver.AccessKey)
	t.Setenv("AWS_SECRET_ACCESS_KEY", minioserver.SecretKey)
	t.Setenv("AWS_SESSION_TOKEN", "")
	config.S3 = s3.Config{Endpoint: front.URL}
	wantRefusal(openStore(t, config), "certificate")
	config.S3.CAFile = filepath.Join(t.TempDir(), "ca.pem")
	check(t, os.WriteFile(config.S3.CAFile, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: front.Certificate().Raw}), 0o600))
	check(t, openStore(t, config).Put(t.Context(), "a", []byte("over TLS")))
}
