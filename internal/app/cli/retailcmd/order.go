package retailcmd

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"

	"github.com/spf13/cobra"

	"anabranch.dev/internal/app/cli/api"
	"anabranch.dev/internal/app/cli/ui"
)

// newOrder groups the commands that submit orders through the HTTP API.
func newOrder() *cobra.Command {
	return ui.NewGroup("order", "Place, move, re-source, hold and release orders",
		"  anabranch order place -f order.json",
		newOrderPlace(), newOrderMove(), newOrderSource(), newOrderHold(), newOrderRelease())
}

func newOrderPlace() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "place",
		Short: "Place an order and show its replicated decision",
		Long: `The file contains an order.placed event; id, source, type and time are optional. A retry
with the same order and idempotency key returns the same decision. The default key is the
event's id, or else a hash of the file.`,
		Example: `  anabranch order place -f order.json
  echo '{"order":"W-1","channel":"own_online","location":"web","currency":"CNY",
         "lines":[{"line":1,"sku":"glasses-7","quantity":1,"unit_price":"899.00"}]}' | anabranch order place -f -`,
		Args: cobra.NoArgs,
	}
	var file, key string
	cmd.Flags().StringVarP(&file, "file", "f", "", "order as JSON, - for standard input (required)")
	cmd.Flags().StringVar(&key, "key", "", "idempotency key")
	return api.NewCommand(cmd, func(c *api.Client, out *ui.Output, _ []string) error {
		body, err := readJSONFile(cmd.InOrStdin(), file)
		if err != nil {
			return err
		}
		if key == "" {
			key = defaultIdempotencyKey(body)
		}
		request := api.Post(body, "orders")
		request.Header = http.Header{"Idempotency-Key": {key}}
		return printAnswer(cmd.Context(), c, out, request, renderDecision)
	})
}

// readJSONFile reads the file named by -f, and reports the line of a syntax error.
func readJSONFile(stdin io.Reader, file string) ([]byte, error) {
	body, err := ui.ReadFile(stdin, file)
	if err != nil {
		return nil, err
	}
	var doc json.RawMessage
	if err := json.Unmarshal(body, &doc); err != nil {
		return nil, fmt.Errorf("%s:%d: not JSON: %w", file, syntaxErrorLine(body, err), err)
	}
	return body, nil
}

func syntaxErrorLine(body []byte, err error) int {
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return 1 + bytes.Count(body[:min(int(syntax.Offset), len(body))], []byte("\n"))
	}
	return 1
}

func defaultIdempotencyKey(body []byte) string {
	var e struct{ ID string }
	// A body that is not an object gets a hash; the node will refuse it.
	if err := json.Unmarshal(body, &e); err == nil && e.ID != "" {
		return e.ID
	}
	sum := sha256.Sum256(body)
	return "file-" + hex.EncodeToString(sum[:12])
}
