package retailapi

import "anabranch.dev/connectors/httpapi/retailapi/importbody"

// The bodies of an import are declared by [importbody], which a client can link without the operators.
type (
	// ImportBatch is [importbody.ImportBatch].
	ImportBatch = importbody.ImportBatch
	// ImportRow is [importbody.ImportRow].
	ImportRow = importbody.ImportRow
	// ImportLine is [importbody.ImportLine].
	ImportLine = importbody.ImportLine
	// ImportPart is [importbody.ImportPart].
	ImportPart = importbody.ImportPart
	// ImportAnswer is [importbody.ImportAnswer].
	ImportAnswer = importbody.ImportAnswer
	// ImportOutcome is [importbody.ImportOutcome].
	ImportOutcome = importbody.ImportOutcome
	// ImportShortage is [importbody.ImportShortage].
	ImportShortage = importbody.ImportShortage
)

// The bound of a batch and the outcomes of a row, as in [importbody].
const (
	MaxImportRows   = importbody.MaxImportRows
	ImportApplied   = importbody.ImportApplied
	ImportDuplicate = importbody.ImportDuplicate
	ImportRefused   = importbody.ImportRefused
	ImportValid     = importbody.ImportValid
	ImportAgain     = importbody.ImportAgain
)
