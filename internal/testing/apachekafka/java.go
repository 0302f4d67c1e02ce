package apachekafka

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"

	"anabranch.dev/internal/testing/subprocess"
)

// Command runs Java with Kafka's jars in its class path: a class of Kafka's own
// tools, or a source file. It is killed when ctx ends.
func Command(ctx context.Context, args ...string) (*exec.Cmd, error) {
	jvm, err := findJava()
	if err != nil {
		return nil, err
	}
	lib, err := FetchJars(ctx)
	if err != nil {
		return nil, err
	}
	return javaCommand(ctx, []string{jvm}, lib, QuickJVM, args...), nil
}

func findJava() (string, error) {
	path, err := exec.LookPath("java")
	if err != nil {
		return "", fmt.Errorf("java: %w", ErrMissing)
	}
	return path, nil
}

// archivePath is the JVM's class data archive for the jars in lib. It halves the work of
// starting a broker.
func archivePath(lib string) string { return lib + ".jsa" }

// BuildArchive runs a broker once to create the class data archive, unless it exists.
// Java ignores an archive that no longer matches it or the jars.
func BuildArchive(ctx context.Context) (err error) {
	lib, err := FetchJars(ctx)
	if err != nil {
		return err
	}
	if _, err := os.Stat(archivePath(lib)); err == nil {
		return nil
	}
	fresh := fmt.Sprintf("%s.%d", archivePath(lib), os.Getpid())
	defer func() { _ = os.Remove(fresh) }() // it is there only if something went wrong
	c, err := Start(ctx, Config{JVM: append(slices.Clone(QuickJVM), "-XX:ArchiveClassesAtExit="+fresh)})
	if err != nil {
		return err
	}
	c.brokers[0].endProcess(func(p *subprocess.Process) { p.Stop(syscall.SIGTERM, startTimeout) })
	return errors.Join(c.Close(), os.Rename(fresh, archivePath(lib)))
}

// javaCommand runs args with the jars in lib. java is the path of Java, after a launcher if there is one. The command
// has its own process group, so that Ctrl-C reaches only its parent, which then stops it.
func javaCommand(ctx context.Context, java []string, lib string, flags []string, args ...string) *exec.Cmd {
	classes := []string{"-cp", filepath.Join(lib, "*")}
	if _, err := os.Stat(archivePath(lib)); err == nil {
		classes = append(classes, "-XX:SharedArchiveFile="+archivePath(lib))
	}
	cmd := exec.CommandContext(ctx, java[0], slices.Concat(java[1:], flags, classes, args)...)
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	subprocess.DieWithParent(cmd)
	return cmd
}

// startLogged starts a command whose output is appended to a file.
func startLogged(path string, cmd *exec.Cmd) (*subprocess.Process, error) {
	output, err := os.OpenFile(path, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o644)
	if err != nil {
		return nil, err
	}
	cmd.Stdout, cmd.Stderr = output, output
	process, err := subprocess.Start(cmd)
	return process, errors.Join(err, output.Close()) // the process has its own handle
}
