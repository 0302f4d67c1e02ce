package bench

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"anabranch.dev/state"
	"anabranch.dev/state/codec"
	"anabranch.dev/state/pebblestate"
	"anabranch.dev/topology/retail/customers"
)

// lastingAfter is longer than the lifetime of what recognises duplicates, and of decisions.
const lastingAfter = 70 * state.Day

// measureFiles reads every row in the directory of a stopped node. It counts the replicas that
// are there, not those that the layout names.
func (n *NodeSize) measureFiles(ctx context.Context, dir string, groups, reserved int) error {
	*n = NodeSize{ID: n.ID, RSSMiB: n.RSSMiB}
	for g := range groups {
		store := filepath.Join(dir, n.ID, "node", fmt.Sprint("group-", g), "state")
		files, err := os.ReadDir(store)
		if os.IsNotExist(err) {
			continue
		} else if err != nil {
			return err
		}
		n.Groups = append(n.Groups, g)
		for _, f := range files {
			info, err := f.Info()
			if err != nil {
				return err
			}
			n.DiskBytes += info.Size()
		}
		if err := n.addRows(ctx, store, reserved); err != nil {
			return fmt.Errorf("node %s: group %d: %w", n.ID, g, err)
		}
	}
	return nil
}

func (n *NodeSize) addRows(ctx context.Context, store string, reserved int) error {
	var last state.CellID
	customers, soon := state.StageID(state.IDOf(customers.StageCustomer)), state.TimeOf(time.Now())+lastingAfter
	return pebblestate.VisitStoredRows(store, func(key, stored []byte) error {
		cell, _, _, err := codec.DecodeKey(key)
		if err != nil {
			return err
		}
		expires, _, err := codec.DecodeExpiry(stored)
		if err != nil {
			return err
		}
		size := int64(len(key) + len(stored))
		n.RowBytes += size
		if expires == 0 || expires > soon {
			n.lasting += size
			if int(cell.Shard) < reserved {
				n.lastingReserved += size
			}
		}
		if cell.Stage == customers && cell != last {
			n.Customers++
		}
		last = cell
		return ctx.Err()
	})
}

// growthSince divides the growth of a node's rows by the events that caused it.
func (n *NodeSize) growthSince(before NodeSize, events int) *UnitBytes {
	count := int64(events)
	return &UnitBytes{Rows: (n.RowBytes - before.RowBytes) / count, Lasting: (n.lasting - before.lasting) / count,
		LastingReserved: (n.lastingReserved - before.lastingReserved) / count}
}
