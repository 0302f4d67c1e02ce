package core

import (
	"fmt"
	"testing"

	"anabranch.dev/internal/lib/feature"
)

func TestImportRefusesUnreadableRowHeader(t *testing.T) {
	for level, want := range map[uint8]string{feature.RowHeaderCheck - 1: "", feature.RowHeaderCheck: CodeImportDamaged} {
		c, row, sum := newBareCore(t), ImportRow{Key: "k", Value: []byte{0xff}}, ImportEnd{}
		c.txn.level = level
		sum.AddRow(&row)
		piece := &Import{Shard: 1, From: 1, Move: 1, Version: 1, Number: 1, Rows: []ImportRow{row}, Hi: sum.Hi, Lo: sum.Lo}
		checkEqual(t, fmt.Sprint("code at level ", level), c.importer.applyImport(piece), want)
	}
}
