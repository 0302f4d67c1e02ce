package kafka

import (
	"context"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"anabranch.dev/connectors"
)

// A transaction hangs if its partition has lost the marker that ended it. Its coordinator holds
// it for complete, so no broker will ever end it, and nothing behind it can be read.

// openStates are those in which a coordinator has still to write a transaction's markers.
var openStates = []string{"Ongoing", "PrepareCommit", "PrepareAbort", "PrepareEpochFence"}

// resolveHanging reports a hanging transaction in the progress partition as lost progress. During
// a repair it aborts it instead.
func resolveHanging(ctx context.Context, adm *kadm.Client, id connectors.PartitionID, repair bool) error {
	hanging, err := findHanging(ctx, adm, id)
	if err != nil {
		return fmt.Errorf("a transaction is open on %s partition %d, "+
			"and the check for a hanging transaction failed: %w", id.Topic, id.Partition, err)
	}
	for _, p := range hanging {
		if !repair {
			return progressLostf("%s partition %d has lost the end marker of the transaction at offset %d",
				id.Topic, id.Partition, p.CurrentTxnStartOffset)
		}
		if err := writeAbortMarker(ctx, adm, p); err != nil {
			return err
		}
	}
	return nil
}

// findHanging returns the producers whose transaction is open in a partition, but not for its
// coordinator. It looks at the partition again afterwards, because one may have ended meanwhile.
func findHanging(ctx context.Context, adm *kadm.Client, id connectors.PartitionID) ([]kadm.DescribedProducer, error) {
	before, err := listOpenTransactions(ctx, adm, id)
	if err != nil || len(before) == 0 {
		return nil, err
	}
	var producers []int64
	for _, p := range before {
		producers = append(producers, p.ProducerID)
	}
	ongoing, err := adm.ListTransactions(ctx, producers, openStates)
	if err != nil {
		return nil, fmt.Errorf("list transactions: %w", err)
	}
	after, err := listOpenTransactions(ctx, adm, id)
	return slices.DeleteFunc(after, func(p kadm.DescribedProducer) bool {
		return !slices.Contains(before, p) ||
			slices.ContainsFunc(ongoing.Sorted(), func(t kadm.ListedTransaction) bool { return t.ProducerID == p.ProducerID })
	}), err
}

func listOpenTransactions(ctx context.Context, adm *kadm.Client, id connectors.PartitionID) ([]kadm.DescribedProducer, error) {
	described, err := adm.DescribeProducers(ctx, kadm.TopicsSet{id.Topic: {id.Partition: {}}})
	if err != nil {
		return nil, fmt.Errorf("describe producers: %w", err)
	}
	return slices.DeleteFunc(described.SortedProducers(), func(p kadm.DescribedProducer) bool { return p.CurrentTxnStartOffset < 0 }), nil
}

// abortOwnTransactions aborts a transaction on every slot. The markers end those of ours that
// hang, and need no right beyond those of delivery.
func (s *Sink) abortOwnTransactions(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, s.cfg.TransactionTimeout)
	defer cancel()
	for slot, producer := range s.producers {
		err := producer.BeginTransaction()
		if err == nil {
			err = produceRecords(ctx, producer, []*kgo.Record{s.progressRecord(0, 0)})
		}
		if err == nil {
			err = producer.EndTransaction(ctx, kgo.TryAbort)
		}
		if err != nil {
			return fmt.Errorf("end the open transactions of producer slot %d: %w", slot, s.cfg.classifySendError(err))
		}
	}
	return nil
}

// writeAbortMarker ends the transaction of a producer that is gone, such as another cluster's. It
// takes an administrator's right; without that, the error has the command for one.
func writeAbortMarker(ctx context.Context, adm *kadm.Client, p kadm.DescribedProducer) error {
	written, err := adm.WriteTxnMarkers(ctx, kadm.TxnMarkers{ProducerID: p.ProducerID, ProducerEpoch: p.ProducerEpoch,
		CoordinatorEpoch: max(p.CoordinatorEpoch, 0), // -1 before the producer's first marker
		Topics:           kadm.TopicsSet{p.Topic: {p.Partition: {}}}})
	for _, partition := range written.SortedPartitions() {
		if err == nil {
			err = partition.Err
		}
	}
	if err == nil {
		return nil
	}
	err = fmt.Errorf("abort the hanging transaction of another producer on %s partition %d: %w", p.Topic, p.Partition, err)
	if isAny(err, deniedErrors) {
		return &connectors.RefusedError{Cause: err, Remedy: fmt.Sprintf("have an administrator run kafka-transactions.sh abort --topic %s --partition %d --start-offset %d",
			p.Topic, p.Partition, p.CurrentTxnStartOffset)}
	}
	return err
}
