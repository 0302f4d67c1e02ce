package wire_test

import (
	"testing"

	"anabranch.dev/connectors/wire"
	"anabranch.dev/connectors/wire/retailwire"
)

func TestMain(m *testing.M) {
	wire.RetailFormats = retailwire.Formats()
	m.Run()
}
