package apachekafka

import (
	"context"
	"crypto/sha256"
	_ "embed"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// FetchJars returns the directory with Kafka's jars, after verifying their hashes. The
// first call downloads about 55 MB through Maven; concurrent processes share the
// download.
func FetchJars(ctx context.Context) (string, error) {
	return Library{Name: "Apache Kafka " + Version, Folder: "kafka-" + Version, Variable: libraryEnv, POM: pom, Sums: jarSums}.FetchJars(ctx)
}

// Library is a set of jars from Maven Central.
type Library struct {
	Name     string
	Folder   string // in the user's cache
	Variable string // of the environment, which names another folder
	POM      string
	Sums     string // what `sha256sum *.jar` prints for the jars that POM brings
}

// FetchJars returns the directory with the library's verified jars, and downloads them if it has to.
func (l Library) FetchJars(ctx context.Context) (string, error) {
	dir := os.Getenv(l.Variable)
	if dir == "" {
		cache, err := os.UserCacheDir()
		if err != nil {
			return "", fmt.Errorf("folder for the jars of %s (set %s): %w", l.Name, l.Variable, err)
		}
		dir = filepath.Join(cache, "anabranch", l.Folder)
	}
	dir, err := filepath.Abs(dir)
	if err != nil {
		return "", err
	}
	if verifyJars(dir, l.Sums) == nil {
		return dir, nil
	}
	if err := l.fetchOnce(ctx, dir); err != nil {
		return "", fmt.Errorf("fetch %s into %s: %w", l.Name, dir, err)
	}
	return dir, nil
}

// libraryEnv names a folder to keep the jars in, instead of the user's cache.
const libraryEnv = "ANABRANCH_KAFKA_LIB"

// fetchTimeout bounds a download.
const fetchTimeout = 10 * time.Minute

// copyGoal pins the plugin's version, which Maven would otherwise choose.
const copyGoal = "org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies"

// log4j is the version that Kafka depends on. Without the binding a broker logs nothing.
const log4j = "2.25.3"

const pom = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion><groupId>dev.anabranch</groupId><artifactId>kafka</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka_2.13</artifactId><version>` + Version + `</version></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-tools</artifactId><version>` + Version + `</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>` + log4j + `</version></dependency>
  </dependencies>
</project>
`

// ErrMissing: Java is not installed, or Maven is needed and is not.
var ErrMissing = errors.New("not installed")

// fetchOnce takes a file lock, so that only one process downloads.
func (l Library) fetchOnce(ctx context.Context, dir string) (err error) {
	if err := os.MkdirAll(filepath.Dir(dir), 0o755); err != nil {
		return err
	}
	lock, err := os.OpenFile(dir+".lock", os.O_CREATE|os.O_RDWR, 0o644)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, lock.Close()) }()
	if err := syscall.Flock(int(lock.Fd()), syscall.LOCK_EX); err != nil {
		return fmt.Errorf("lock %s: %w", lock.Name(), err)
	}
	if verifyJars(dir, l.Sums) == nil {
		return nil
	}
	return l.downloadJars(ctx, dir)
}

// downloadJars fills a sibling directory and renames it, so that a partial download is never used.
func (l Library) downloadJars(ctx context.Context, dir string) error {
	mvn, err := exec.LookPath("mvn")
	if err != nil {
		return fmt.Errorf("mvn: %w", ErrMissing)
	}
	if entries, err := os.ReadDir(dir); err == nil && len(entries) > 0 {
		return fmt.Errorf("it has files, but not the right ones: %w; empty it or set %s", verifyJars(dir, l.Sums), l.Variable)
	}
	fresh, err := os.MkdirTemp(filepath.Dir(dir), filepath.Base(dir)+".fetch-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(fresh) }()
	if err := os.WriteFile(filepath.Join(fresh, "pom.xml"), []byte(l.POM), 0o644); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, fetchTimeout)
	defer cancel()
	jars := filepath.Join(fresh, "lib")
	cmd := exec.CommandContext(ctx, mvn, "-q", "-B", "--strict-checksums", copyGoal, "-DincludeScope=runtime", "-DoutputDirectory="+jars)
	cmd.Dir = fresh
	if out, err := cmd.CombinedOutput(); err != nil {
		return fmt.Errorf("mvn: %w\n%s", err, out)
	}
	if err := verifyJars(jars, l.Sums); err != nil {
		return fmt.Errorf("what mvn has brought: %w", err)
	}
	if err := os.RemoveAll(dir); err != nil { // it may exist, empty
		return err
	}
	return os.Rename(jars, dir)
}

// jarSums is what `sha256sum *.jar` prints for the jars that [pom] brings.
//
//go:embed jars.sha256
var jarSums string

// verifyJars checks that dir holds exactly the listed jars, because Java runs whatever is there.
func verifyJars(dir, sums string) error {
	want := map[string]string{}
	for line := range strings.Lines(sums) {
		sum, name, _ := strings.Cut(strings.TrimSpace(line), "  ")
		want[name] = sum
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return err
	}
	for _, e := range entries {
		name := e.Name()
		if !strings.EqualFold(filepath.Ext(name), ".jar") {
			continue
		}
		jar, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil {
			return err
		}
		if sum := fmt.Sprintf("%x", sha256.Sum256(jar)); sum != want[name] {
			return fmt.Errorf("%s with SHA-256 %s is not in jars.sha256", name, sum)
		}
		delete(want, name)
	}
	if len(want) > 0 {
		return fmt.Errorf("%s is missing", slices.Sorted(maps.Keys(want))[0])
	}
	return nil
}
