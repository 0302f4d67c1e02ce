package secretcmd

import (
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, clitest.Commands{NewKey(), NewToken(TokenHelp{})}, args...)
}
