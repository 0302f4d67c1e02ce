package clustercmd

import (
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/internal/testing/countertest"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, clitest.Commands{NewCluster(nodeconfig.Blueprint{Plan: countertest.Plan}), NewVerify(countertest.Plan, nil)}, args...)
}
