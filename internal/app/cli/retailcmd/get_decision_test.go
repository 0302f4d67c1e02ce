package retailcmd

import (
	"testing"

	"anabranch.dev/internal/app/cli/clitest"
)

func TestDecisionRowsAddUp(t *testing.T) {
	server := clitest.ServeAnswer(t, 200, `{"order":"W-1","decision":{"id":"d-1","attempt":1,"time":"now","because":"cheapest","policy":{"name":"allocation"},
		"cost":{"currency":"EUR","total":"21.25","terms":{"shipping":"9.00","handling":"12.00","split":"0.00","acceptance":"0.75","rules":"-0.50"}},
		"places":[{"location":"a","chosen":true,"fills":8,"alone":"21.25","shipping":"8.00","distance":"1.00","capacity":"0.00","handling":"1.50","acceptance":"0.75","rules":"-0.50"}]},
		"lines":[{"line":1,"sku":"mug","quantity":9,"outcome":"allocated","reason":"short","parts":[{"location":"a","pool":"store","quantity":8}]}]}`, nil)
	checkOutput(t, `decision d-1
		order W-1, attempt 1, now
		because cheapest
		cost 21.25 EUR = shipping 9.00 + handling 12.00 + acceptance 0.75 + rules -0.50, policy allocation version 0
		LINE  SKU  QUANTITY  OUTCOME           PARTS           REASON
		   1  mug         9  allocated 8 of 9  8 from a/store  short
		PLACE  CHOSEN  FILLS  ALONE  SHIPPING  DISTANCE  CAPACITY  HANDLING  ACCEPTANCE  RULES  WHY NOT
		a      yes         8  21.25      8.00      1.00      0.00     12.00        0.75  -0.50`, "get", "decision", "d-1", "--addr", server)
}
