package topiccmd

import (
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
	"anabranch.dev/internal/app/cli/nodeconfig"
	"anabranch.dev/operators"
	"anabranch.dev/operators/event"
	"anabranch.dev/topology"
)

func TestMain(m *testing.M) {
	clitest.ClearEnv()
	m.Run()
}

func run(t *testing.T, args ...string) (code int, stdout, stderr string) {
	return clitest.Run(t, clitest.Commands{NewTopic(nodeconfig.Blueprint{Plan: buildCatalogue})}, args...)
}

// catalogue takes products and does nothing with them.
type catalogue struct {
	products operators.In[event.ProductDescribed]
}

func (o *catalogue) Declare(d *operators.Declaration) {
	o.products = operators.On(d, "product", func(operators.Context, *event.ProductDescribed) error { return nil })
}

func buildCatalogue() (*topology.Plan, error) {
	b := topology.New("shop")
	topology.InputTopic(b, "reference", true)
	op := topology.Add(b, "catalogue", &catalogue{})
	topology.Source(b, "reference", op.products, func(e *event.ProductDescribed) string { return e.SKU })
	return b.Build()
}
