package main

import (
	"bytes"
	"context"
	"embed"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
)

//go:embed java
var javaSources embed.FS

var javaClasses = map[string]string{"streams": "Streams", "flink": "Flink"}

// isBinary reports whether a peer is the path of an Anabranch binary, such as that of an earlier release.
func isBinary(peer string) bool { return strings.Contains(peer, "/") }

func (c *config) buildPeer(ctx context.Context, peer string) error {
	out, program, class := filepath.Join(c.dir, peer), "anabranch.dev/cmd/anabranch", javaClasses[peer]
	if c.queries != nil {
		program, class = "anabranch.dev/docs/nexmark/cmd/nexmark", "Nexmark"
	}
	switch {
	case peer == "floor": // it is this program
		return nil
	case isBinary(peer):
		_, err := exec.LookPath(peer)
		return err
	case peer == "anabranch":
		return runTool(ctx, "go", "build", "-o", out, program)
	case javaClasses[peer] == "":
		return errors.New("there is no such peer")
	}
	if err := os.CopyFS(out, javaSources); err != nil {
		return err
	}
	if err := runTool(ctx, "mvn", "-q", "-B", "--strict-checksums", "-f", out+"/java/pom.xml", "-P", peer,
		"org.apache.maven.plugins:maven-dependency-plugin:3.8.1:copy-dependencies", "-DoutputDirectory="+out); err != nil {
		return err
	}
	return runTool(ctx, "javac", "-nowarn", "-d", out, "-cp", out+"/*", out+"/java/Json.java", out+"/java/"+class+".java")
}

func runTool(ctx context.Context, name string, args ...string) error {
	if out, err := exec.CommandContext(ctx, name, args...).CombinedOutput(); err != nil {
		return fmt.Errorf("%s: %w\n%s", name, err, out)
	}
	return nil
}

// peerCommand is the command line of a peer whose topics begin with name and whose state is in dir.
func (c *config) peerCommand(peer, name, dir string) ([]string, error) {
	built := filepath.Join(c.dir, peer)
	if isBinary(peer) {
		built = peer
	}
	switch {
	case peer == "floor":
		self, err := os.Executable()
		return []string{self, "floor", c.broker, name}, err
	case peer == "anabranch" || isBinary(peer):
		path := dir + ".yaml"
		return []string{built, "serve", "--config", path}, c.writeNodeConfig(path, name, dir)
	}
	commitMillis := "100"
	if peer == "flink" && !c.latency {
		commitMillis = "1000"
	}
	return append(c.javaCommand(peer), javaClasses[peer], c.broker, name, dir, commitMillis), nil
}

// javaCommand is a peer's command line up to its class.
func (c *config) javaCommand(peer string) []string {
	built := filepath.Join(c.dir, peer)
	args := []string{"java", "-Xmx2g", "-Djava.io.tmpdir=" + c.dir, "-Dorg.slf4j.simpleLogger.defaultLogLevel=warn"}
	for _, p := range strings.Fields("lang lang.reflect util util.concurrent util.concurrent.atomic time nio net io text") {
		args = append(args, "--add-opens=java.base/java."+p+"=ALL-UNNAMED")
	}
	return append(args, "-cp", built+":"+built+"/*")
}

func (c *config) writeNodeConfig(path, name, dir string) error {
	text := fmt.Appendf(nil, `node: {id: n1, data: %q, peer: %q, http: %q}
cluster: {name: %s}
kafka: {brokers: [%q]}
log: {level: warn, format: text}
topics:
`, dir, c.ports[0].Addr(), c.ports[1].Addr(), name, c.broker)
	for _, topic := range strings.Fields("sales stock allocations alerts customers stock-levels dead-letters") {
		text = fmt.Appendf(text, "  %s: %s.%[1]s\n", topic, name)
	}
	return os.WriteFile(path, text, 0o600)
}

// startProcess starts a command that ends with ctx, and cancels ctx if it ends before.
func startProcess(ctx context.Context, cancel context.CancelCauseFunc, tasks *sync.WaitGroup, args []string) (pid int, err error) {
	var output bytes.Buffer
	cmd := exec.CommandContext(ctx, args[0], args[1:]...)
	cmd.Stdout, cmd.Stderr = &output, &output
	if err := cmd.Start(); err != nil {
		return 0, err
	}
	tasks.Go(func() {
		err := cmd.Wait()
		cancel(fmt.Errorf("the process has ended: %v\n%s", err, &output))
	})
	return cmd.Process.Pid, nil
}
