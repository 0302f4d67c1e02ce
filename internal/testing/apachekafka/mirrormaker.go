package apachekafka

import (
	"context"
	_ "embed"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"testing"

	"anabranch.dev/internal/testing/subprocess"
	"anabranch.dev/internal/testing/tier"
)

// mirrorMakerJars are separate from the brokers' jars, so that only the tests of MirrorMaker download them.
var mirrorMakerJars = Library{
	Name: "MirrorMaker " + Version, Folder: "mirrormaker-" + Version, Variable: "ANABRANCH_MIRRORMAKER_LIB",
	POM: mirrorMakerPOM, Sums: mirrorMakerSums,
}

const mirrorMakerPOM = `<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion><groupId>dev.anabranch</groupId><artifactId>mirrormaker</artifactId><version>1</version>
  <dependencies>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>connect-mirror</artifactId><version>` + Version + `</version></dependency>
    <dependency><groupId>org.apache.logging.log4j</groupId><artifactId>log4j-slf4j-impl</artifactId><version>` + log4j + `</version></dependency>
  </dependencies>
</project>
`

//go:embed mirrormaker.sha256
var mirrorMakerSums string

// RequireMirrorMaker is [tier.RequireTool] for MirrorMaker 2. The first call downloads about 36 MB through Maven.
func RequireMirrorMaker(t testing.TB) {
	t.Helper()
	tier.RequireTool(t, mirrorMakerJars.Name, func() error {
		_, _, err := findMirrorMaker(t.Context())
		return err
	})
}

func findMirrorMaker(ctx context.Context) (java, lib string, err error) {
	if java, err = findJava(); err == nil {
		lib, err = mirrorMakerJars.FetchJars(ctx)
	}
	return java, lib, err
}

// MirrorMaker is a process of MirrorMaker 2 in dedicated mode, as connect-mirror-maker.sh starts it.
type MirrorMaker struct {
	t       testing.TB
	process *subprocess.Process
}

// RunMirrorMaker starts MirrorMaker with the content of a properties file, and does not wait for it to copy anything.
// launcher is as in [Config]. The process ends with the test, and its output is logged if the test fails.
func RunMirrorMaker(t testing.TB, launcher []string, properties string) *MirrorMaker {
	t.Helper()
	java, lib, err := findMirrorMaker(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	config, logConfig := filepath.Join(dir, "mm2.properties"), filepath.Join(dir, "log4j2.properties")
	err = errors.Join(os.WriteFile(config, []byte(properties), 0o644), os.WriteFile(logConfig, []byte(log4jConfig), 0o644))
	if err != nil {
		t.Fatal(err)
	}
	output := filepath.Join(dir, "mm2.log")
	process, err := startLogged(output, javaCommand(context.Background(), append(slices.Clone(launcher), java), lib, QuickJVM,
		"-Dlog4j2.configurationFile="+logConfig, "org.apache.kafka.connect.mirror.MirrorMaker", config))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		process.Kill()
		if t.Failed() {
			t.Logf("--- MirrorMaker\n%s", readLastLines(output, 30))
		}
	})
	return &MirrorMaker{t: t, process: process}
}

// Kill ends the process as kill -9 does.
func (m *MirrorMaker) Kill() { m.process.Kill() }

// Stop sends SIGTERM and waits for the exit.
func (m *MirrorMaker) Stop() {
	m.t.Helper()
	if !m.process.Stop(syscall.SIGTERM, startTimeout) {
		m.t.Fatalf("MirrorMaker did not stop in %v", startTimeout)
	}
}
