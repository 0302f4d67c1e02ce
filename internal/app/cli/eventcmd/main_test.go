package eventcmd

import (
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/testing/countertest"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, clitest.Commands{NewEvent(countertest.Plan), NewTail(), NewDeadLetters()}, args...)
}
