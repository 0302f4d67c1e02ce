// Command testbroker is a Kafka broker on loopback for tests that are not written in Go. Its arguments name
// its topics, each as NAME or NAME:compacted. It prints its address, reads one command per line until its
// input ends, and answers each with "ok":
//
//	refuse TOPIC   deny writes to a topic
//	allow TOPIC    accept them again
//	orders N       produce N orders at once
//	rate N         produce N orders a second from now on
//
// The orders bring their own warehouse and stock.
package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"log"
	"os"
	"strconv"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"anabranch.dev/connectors/kafka/embedded"
)

const (
	partitions = 4 // of each topic
	skus       = 100
)

type broker struct {
	*embedded.Broker
	client   *kgo.Client
	refusals map[string]*kfake.FaultHandle // by topic

	orders      int       // so far
	rate, paced int       // orders a second, and how many of them were produced
	since       time.Time // when the rate was set
}

func main() {
	if err := run(parseTopics(os.Args[1:])); err != nil {
		log.Fatal(err)
	}
}

func parseTopics(args []string) (topics []embedded.Topic) {
	for _, arg := range args {
		name, compacted := strings.CutSuffix(arg, ":compacted")
		topics = append(topics, embedded.Topic{Name: name, Partitions: partitions, Compacted: compacted})
	}
	return topics
}

func run(topics []embedded.Topic) (err error) {
	b := &broker{refusals: map[string]*kfake.FaultHandle{}}
	if b.Broker, err = embedded.Start(embedded.Config{Topics: topics}); err != nil {
		return err
	}
	if b.client, err = kgo.NewClient(kgo.SeedBrokers(b.Addr())); err == nil {
		fmt.Println("Kafka on", b.Addr())
		err = b.serveCommands()
		b.client.Close()
	}
	return errors.Join(err, b.Close())
}

func (b *broker) serveCommands() (err error) {
	input, lines := bufio.NewScanner(os.Stdin), make(chan string)
	go func() {
		defer close(lines)
		for input.Scan() {
			lines <- input.Text()
		}
	}()
	for tick := time.Tick(20 * time.Millisecond); err == nil; {
		select {
		case <-tick:
			due := int(time.Since(b.since).Seconds() * float64(b.rate))
			err = b.produceOrders(due - b.paced)
			b.paced = due
		case line, open := <-lines:
			if !open {
				return input.Err()
			}
			if err = b.runCommand(line); err == nil {
				fmt.Println("ok")
			}
		}
	}
	return err
}

func (b *broker) runCommand(line string) error {
	verb, argument, _ := strings.Cut(line, " ")
	switch n, err := strconv.Atoi(argument); {
	case verb == "refuse" && b.refusals[argument] == nil:
		b.refusals[argument] = b.Cluster().Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: argument, Err: kerr.TopicAuthorizationFailed, Count: -1})
	case verb == "allow" && b.refusals[argument] != nil:
		b.refusals[argument].Remove()
		delete(b.refusals, argument)
	case verb == "orders" && err == nil:
		return b.produceOrders(n)
	case verb == "rate" && err == nil:
		b.rate, b.paced, b.since = n, 0, time.Now()
	default:
		return fmt.Errorf("command %q is unknown, or changes nothing", line)
	}
	return nil
}

func (b *broker) produceOrders(n int) error {
	if n > 0 && b.orders == 0 {
		if err := b.openWarehouse(); err != nil {
			return err
		}
	}
	var records []*kgo.Record
	for range n {
		b.orders++
		order := fmt.Sprint("L-", b.orders)
		records = append(records, newRecord("retail.sales", order, "order.placed", fmt.Sprintf(
			`"order":%q,"channel":"own_online","location":"load-dc","currency":"CNY","lines":[{"line":1,"sku":"load-%d","quantity":1,"unit_price":"9.00"}]`, order, b.orders%skus)))
	}
	return b.client.ProduceSync(context.Background(), records...).FirstErr()
}

func (b *broker) openWarehouse() error {
	records := []*kgo.Record{newRecord("retail.reference", "location/load-dc", "location", `"location":"load-dc","kind":"warehouse","channel":"own_online","lat":30.6,"lon":114.3`)}
	for i := range skus {
		sku := fmt.Sprint("load-", i)
		records = append(records, newRecord("retail.stock", sku, "stock.counted", fmt.Sprintf(`"sku":%q,"location":"load-dc","quantity":1000000`, sku)))
	}
	return b.client.ProduceSync(context.Background(), records...).FirstErr()
}

func newRecord(topic, key, eventType, fields string) *kgo.Record {
	return &kgo.Record{Topic: topic, Key: []byte(key),
		Value: fmt.Appendf(nil, `{"id":%q,"source":"load","type":%q,"time":%q,%s}`, key, eventType, time.Now().Format(time.RFC3339Nano), fields)}
}
