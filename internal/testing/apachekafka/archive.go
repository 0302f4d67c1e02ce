package apachekafka

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
)

// archive is where Kafka's classes are kept as Java has them in memory, beside the
// jars in lib. With it a broker starts with half the work.
func archive(lib string) string { return lib + ".jsa" }

// Archive has a broker write the archive of its classes when it ends, if there is
// none yet. Java leaves one aside that does not fit it or the jars any more.
func Archive(ctx context.Context) (err error) {
	lib, err := Library(ctx)
	if err != nil {
		return err
	}
	if _, err := os.Stat(archive(lib)); err == nil {
		return nil
	}
	fresh := fmt.Sprintf("%s.%d", archive(lib), os.Getpid())
	defer func() { _ = os.Remove(fresh) }() // it is there only if something went wrong
	c, err := Start(ctx, Config{JVM: append(slices.Clone(QuickJVM), "-XX:ArchiveClassesAtExit="+fresh)})
	if err != nil {
		return err
	}
	c.brokers[0].end(func(p *process) { p.stop(startTimeout) })
	return errors.Join(c.Close(), os.Rename(fresh, archive(lib)))
}

// javaArgs are flags of the Java machine, and what it is to run with the jars in lib.
func javaArgs(lib string, flags []string, args ...string) []string {
	all := slices.Clone(flags)
	if _, err := os.Stat(archive(lib)); err == nil {
		all = append(all, "-XX:SharedArchiveFile="+archive(lib))
	}
	return append(append(all, "-cp", filepath.Join(lib, "*")), args...)
}
