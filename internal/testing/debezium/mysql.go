package debezium

import (
	"crypto/rand"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"anabranch.dev/internal/testing/heldport"
	"anabranch.dev/internal/testing/tier"
)

// MySQL is a server with a binary log and the empty database shop.
type MySQL struct {
	bin, dir       string
	port, password string
}

// StartMySQL returns when the server answers. It takes the programs from the user's cache, where .ci/full puts them, or else from the PATH.
func StartMySQL(t testing.TB, options ...string) *MySQL {
	t.Helper()
	var mysqld string
	tier.RequireTool(t, "MySQL", func() error {
		cache, err := os.UserCacheDir()
		if err == nil {
			mysqld, err = exec.LookPath(filepath.Join(cache, "anabranch", "mysql", "bin", "mysqld"))
		}
		if err != nil {
			mysqld, err = exec.LookPath("mysqld")
		}
		return err
	})
	db := &MySQL{bin: filepath.Dir(mysqld), dir: t.TempDir(), port: strconv.Itoa(heldport.Take(t).Number), password: rand.Text()}
	first := filepath.Join(db.dir, "first.sql")
	must(t, os.WriteFile(first, []byte("CREATE DATABASE shop;\nCREATE USER shop IDENTIFIED BY '"+db.password+"';\nGRANT ALL ON *.* TO shop;\n"), 0o600))
	common := []string{"--no-defaults", "--datadir=" + filepath.Join(db.dir, "data"), "--innodb-flush-method=nosync", "--performance-schema=ON"}
	if os.Geteuid() == 0 {
		common = append(common, "--user=root")
	}
	runCommand(t, db.newCommand("mysqld", append(common, "--initialize")...))
	server := startProcess(t, db.newCommand("mysqld", slices.Concat(common, options,
		[]string{"--bind-address=" + host, "--port=" + db.port, "--socket=mysql.sock", "--mysqlx=OFF", "--sync-binlog=0", "--init-file=" + first})...), os.Kill)
	awaitServer(t, "MySQL", server, func() *exec.Cmd { return db.newClient("SELECT 1") })
	return db
}

// newCommand inherits no variables, since they could name another server.
func (db *MySQL) newCommand(name string, args ...string) *exec.Cmd {
	cmd := exec.Command(filepath.Join(db.bin, name), args...)
	cmd.Dir, cmd.Env = db.dir, []string{"LC_ALL=C", "MYSQL_PWD=" + db.password}
	return cmd
}

func (db *MySQL) newClient(script string) *exec.Cmd {
	cmd := db.newCommand("mysql", "--no-defaults", "--host="+host, "--port="+db.port, "--user=shop", "shop")
	cmd.Stdin = strings.NewReader(script)
	return cmd
}

// RunSQL implements [Database].
func (db *MySQL) RunSQL(t testing.TB, script string) {
	t.Helper()
	runCommand(t, db.newClient(script))
}

func (db *MySQL) listSettings(name string) map[string]string {
	return map[string]string{
		"connector.class": "io.debezium.connector.mysql.MySqlConnector", "database.server.id": "2", "database.include.list": "shop",
		"database.hostname": host, "database.port": db.port, "database.user": "shop", "database.password": db.password,
		"include.schema.changes": "false", "schema.history.internal": "io.debezium.storage.file.history.FileSchemaHistory",
		"schema.history.internal.file.filename": filepath.Join(db.dir, name+".history"),
	}
}
