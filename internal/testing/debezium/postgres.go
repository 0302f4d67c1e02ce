package debezium

import (
	"crypto/rand"
	"errors"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/tier"
)

// host is the only interface that is listened on.
const host = "127.0.0.1"

// Postgres is a server with logical replication and an empty database.
type Postgres struct {
	bin, dir       string
	port, password string
	owner          *syscall.Credential // nil: the test's own user
}

// StartPostgres returns when the server answers.
func StartPostgres(t testing.TB) *Postgres {
	t.Helper()
	initdb, err := exec.LookPath("initdb")
	if debian, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb"); len(debian) > 0 { // the pattern is valid
		initdb, err = debian[len(debian)-1], nil
	}
	tier.RequireTool(t, "PostgreSQL", func() error { return err })
	db := &Postgres{bin: filepath.Dir(initdb), port: strconv.Itoa(heldport.Take(t).Number), password: rand.Text()}
	db.createDir(t)
	must(t, os.WriteFile(filepath.Join(db.dir, "password"), []byte(db.password), 0o644))
	runCommand(t, db.newCommand("initdb", "--no-sync", "--no-locale", "--encoding=UTF8", "--username=postgres", "--auth=password", "--pwfile=password"))
	server := startProcess(t, db.newCommand("postgres", "-h", host, "-k", "", "--wal_level=logical", "--fsync=off", "--shared_buffers=16MB"), syscall.SIGQUIT)
	awaitServer(t, "PostgreSQL", server, func() *exec.Cmd { return db.newCommand("pg_isready") })
	db.RunSQL(t, "CREATE PUBLICATION dbz_publication FOR ALL TABLES") // or connectors would race to create it
	return db
}

// createDir gives the directory to the user nobody if the test runs as root, which PostgreSQL refuses to do.
func (db *Postgres) createDir(t testing.TB) {
	var err error
	parent := ""
	if os.Geteuid() == 0 {
		parent = "/tmp" // root's TMPDIR may be closed to others
	}
	db.dir, err = os.MkdirTemp(parent, "anabranch-postgres-")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(db.dir)) })
	if os.Geteuid() != 0 {
		return
	}
	nobody, err := user.Lookup("nobody")
	must(t, err)
	uid, uidErr := strconv.Atoi(nobody.Uid)
	gid, gidErr := strconv.Atoi(nobody.Gid)
	must(t, errors.Join(uidErr, gidErr, os.Chown(db.dir, uid, gid)))
	db.owner = &syscall.Credential{Uid: uint32(uid), Gid: uint32(gid)}
}

// newCommand inherits no variables, since they could name another server.
func (db *Postgres) newCommand(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(db.bin, name), args...)
	cmd.Dir, cmd.SysProcAttr = db.dir, &syscall.SysProcAttr{Credential: db.owner}
	cmd.Env = []string{"LC_ALL=C", "PGDATA=data", "PGHOST=" + host, "PGPORT=" + db.port, "PGUSER=postgres", "PGPASSWORD=" + db.password}
	return cmd
}

func (db *Postgres) listSettings(name string) map[string]string {
	return map[string]string{
		"connector.class": "io.debezium.connector.postgresql.PostgresConnector", "plugin.name": "pgoutput", "slot.name": name,
		"database.hostname": host, "database.port": db.port, "database.dbname": "postgres",
		"database.user": "postgres", "database.password": db.password, "database.sslmode": "disable",
	}
}

// RunSQL implements [Database].
func (db *Postgres) RunSQL(t testing.TB, script string) {
	t.Helper()
	cmd := db.newCommand("psql", "--no-psqlrc", "--set=ON_ERROR_STOP=1")
	cmd.Stdin = strings.NewReader(script)
	runCommand(t, cmd)
}

func runCommand(t testing.TB, cmd *exec.Cmd) {
	t.Helper()
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v\n%s", cmd, err, out)
	}
}
