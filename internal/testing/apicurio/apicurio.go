// Package apicurio runs a real schema registry for tests: Apicurio's, in memory and on loopback. Its
// process ends with the test.
//
// A test that lacks Java or Maven is skipped, and fails if CI=true. Start at [Start].
package apicurio

import (
	"bytes"
	"context"
	"crypto/sha256"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"anabranch.dev/internal/testing/apachekafka"
	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

const (
	version     = "2.3.1.Final"
	artifact    = "io.apicurio:apicurio-registry-app:" + version + ":tar.gz:all"
	archiveName = "apicurio-registry-app-" + version + "-all.tar.gz"
	archiveSum  = "be3a1b4358cf0e4a1b11a8a4dca04ea9c25f575fb70a9fc93d3f2df0f8fbbfd8"
	// copyGoal pins the plugin's version, which Maven would otherwise choose.
	copyGoal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy"

	fetchTimeout = 10 * time.Minute
	startTimeout = 3 * time.Minute // long enough for a busy machine
)

// Start returns the URL of an empty registry's copy of Confluent's API. The first call on a machine downloads
// about 100 MB through Maven.
func Start(t testing.TB) string {
	t.Helper()
	var java, archive string
	tier.RequireTool(t, "Java", func() (err error) {
		java, err = exec.LookPath("java")
		return err
	})
	tier.RequireTool(t, "Apicurio", func() (err error) {
		archive, err = fetchArchive(t.Context())
		return err
	})
	dir, port := t.TempDir(), heldport.Take(t).Number
	if out, err := exec.Command("tar", "-xzf", archive, "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("unpack %s: %v\n%s", archive, err, out)
	}
	cmd := exec.Command(java, slices.Concat(apachekafka.QuickJVM, []string{"-Dquarkus.http.host=127.0.0.1",
		fmt.Sprint("-Dquarkus.http.port=", port), "-jar", "apicurio-registry-app-" + version + "-runner.jar"})...)
	var log bytes.Buffer
	// Variables of the environment could name a database, a Kafka or a login server to it.
	cmd.Dir, cmd.Env, cmd.Stdout, cmd.Stderr = dir, []string{}, &log, &log
	server, err := subprocess.Start(cmd)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		server.Kill()
		if t.Failed() {
			t.Logf("the end of Apicurio's log:\n%s", log.Bytes()[max(0, log.Len()-4000):])
		}
	})
	url := fmt.Sprintf("http://127.0.0.1:%d/apis/ccompat/v6", port)
	for deadline := time.After(startTimeout); !isAnswering(url + "/subjects"); {
		select {
		case <-time.After(200 * time.Millisecond):
		case <-server.Done:
			t.Fatal("Apicurio has ended")
		case <-deadline:
			t.Fatal("Apicurio does not answer")
		}
	}
	return url
}

func isAnswering(url string) bool {
	answer, err := (&http.Client{Timeout: 10 * time.Second}).Get(url)
	return err == nil && answer.Body.Close() == nil && answer.StatusCode == http.StatusOK
}

// fetchArchive returns the path of the verified archive in the user's cache. It downloads into a folder of its
// own and then renames the file, so that a partial download is never used.
func fetchArchive(ctx context.Context) (string, error) {
	cache, err := os.UserCacheDir()
	if err != nil {
		return "", err
	}
	archive := filepath.Join(cache, "anabranch", archiveName)
	if verifyArchive(archive) == nil {
		return archive, nil
	}
	if err := os.MkdirAll(filepath.Dir(archive), 0o755); err != nil {
		return "", err
	}
	fresh, err := os.MkdirTemp(filepath.Dir(archive), "apicurio.fetch-")
	if err != nil {
		return "", err
	}
	defer os.RemoveAll(fresh)
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	cmd := exec.CommandContext(ctx, "mvn", "-q", "-B", "--strict-checksums", copyGoal, "-Dartifact="+artifact, "-DoutputDirectory="+fresh)
	cmd.Dir = fresh
	if out, err := cmd.CombinedOutput(); err != nil {
		return "", fmt.Errorf("fetch %s: mvn: %w\n%s", artifact, err, out)
	}
	if err := verifyArchive(filepath.Join(fresh, archiveName)); err != nil {
		return "", fmt.Errorf("what mvn has brought: %w", err)
	}
	return archive, os.Rename(filepath.Join(fresh, archiveName), archive)
}

func verifyArchive(path string) error {
	content, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if sum := fmt.Sprintf("%x", sha256.Sum256(content)); sum != archiveSum {
		return fmt.Errorf("%s has the SHA-256 %s, not %s", archiveName, sum, archiveSum)
	}
	return nil
}
