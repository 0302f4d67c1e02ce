package debezium

import (
	"errors"
	"strconv"
	"strings"

	"anabranch.dev/state"
)

// End is the record with which Debezium closes a transaction, if provide.transaction.metadata is set.
type End struct {
	Transaction string           // as in [Change]
	Rows        map[string]int64 // by table
	Time        state.Time       // of the commit; 0 if the record does not say
}

func isBoundary(o object) bool {
	return o.has("status") && o.has("event_count") && o.has("data_collections")
}

// readEnd returns nil for the record that begins a transaction.
func readEnd(o object) (*End, error) {
	if readText(o.get("status")) != "END" {
		return nil, nil
	}
	end := &End{Transaction: readTransactionID(o.get("id")), Rows: map[string]int64{}, Time: readTime(o)}
	for _, item := range listMembers(o.get("data_collections")) {
		table := splitObject(item)
		rows, err := strconv.ParseInt(readText(table.get("event_count")), 10, 64)
		if err != nil {
			return nil, errors.New("the transaction's END record lists a table without an event_count")
		}
		end.Rows[readText(table.get("data_collection"))] = rows
	}
	return end, nil
}

// readTransactionID cuts off what PostgreSQL's connector appends to the id: the place in the log of each record.
func readTransactionID(value []byte) string {
	id := readText(value)
	if number, place, _ := strings.Cut(id, ":"); isDigits(number) && isDigits(place) {
		return number
	}
	return id
}

// readTransaction notes a change's transaction. A snapshot's row has none, whatever transaction was open when it was sent.
func (c *Change) readTransaction(id, number []byte) {
	if c.Op == "r" {
		return
	}
	c.Transaction = readTransactionID(id)
	if n, err := strconv.ParseInt(readText(number), 10, 64); err == nil {
		c.Number = n
	}
}
